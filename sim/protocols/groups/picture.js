// The Raft groups with their leaders, replicas and shards, from the facts of picture.cpp.
{
  const mostShardsNamed = 4;
  const keyText = (key) => JSON.stringify(key.length > 40 ? key.slice(0, 40) + '…' : key);

  // The newest map that any node has.
  function mapOf(scene) {
    const [holder] = scene.nodes.filter((node) => node.fact('map').length).sort((a, b) => b.fact('map')[0] - a.fact('map')[0] || b.change('map').order - a.change('map').order);
    const list = (name, words) => holder?.fact(name).map((value) => splitValue(value, words)) ?? [];
    const [number, total = 0] = holder?.fact('map').map(Number) ?? [];
    const moves = new Map(list('moves', 2).map(([from, to, key]) => [key, {from, to}]));
    const starts = list('shards', 1);
    const shards = starts.map(([group, key], i) => ({group, key, end: starts[i + 1]?.[1], move: moves.get(key)}));
    if (shards.length < total) shards.pop();
    const members = new Map(list('members', 1).map(([id, ids]) => [id, ids.split(' ').map((one) => scene.nodes[one - 1]).filter(Boolean)]));
    return {number, total, shards, members, names: new Map(list('group_names', 1))};
  }

  // By group, each {node, term, role}.
  function replicasOf(scene, map) {
    const replicas = new Map([...map.names.keys()].map((id) => [id, []]));
    for (const node of scene.nodes) {
      for (const [id, term, role] of node.fact('replicas').map((value) => value.split(' ')))
        (replicas.get(id) ?? replicas.set(id, []).get(id)).push({node, term: +term, role});
    }
    return replicas;
  }

  const groupName = (map, id) => map.names.get(id) ?? `group ${id}`;
  const tintOf = (map, id) => `tint${[...map.names.keys()].indexOf(id) % 6}`;
  const rangeText = ({key, end}) => `${key ? keyText(key) : 'start'} … ${end === undefined ? 'end' : keyText(end)}`;
  const shardText = (map, shard) => rangeText(shard) + (shard.move ? ` (moving from ${groupName(map, shard.move.from)} to ${groupName(map, shard.move.to)})` : '');

  function groupCard(scene, map, id, replicas) {
    const members = map.members.get(id) ?? replicas.map(({node}) => node);
    const [leader] = replicas.filter(({node, role}) => role === 'leader' && !node.condition).sort((a, b) => b.term - a.term);
    const warning = leader ? reachTag(scene, leader.node, members) : tag('no running leader', 'bad');
    const shards = map.shards.filter(({group}) => group === id);
    const replicaLine = (node) => {
      const own = replicas.find((replica) => replica.node === node);
      const isAlone = !node.condition && !node.isCutOff && !members.some((other) => other !== node && scene.linked(node.row, other.row)) && members.length > 1;
      const role = !own ? 'no replica yet' : own.role === 'leader' && own !== leader ? 'old leader' : own.role;
      return element('li', {className: nodeClass(node)}, ...nodeLabel(node, role), isAlone ? tag('cut off from its group', 'bad') : '', members.includes(node) ? '' : tag('not in the map'));
    };
    return element('div', {className: `group-card${warning ? ' leaderless' : ''}`},
      element('h3', {className: `entry ${tintOf(map, id)}`}, element('bdi', {}, groupName(map, id))),
      element('p', {}, leader ? `led by ${leader.node.name}, term ${leader.term}, commit ${leader.node.fact(`commit ${id}`)[0]} ` : '', warning),
      element('ul', {}, ...[...new Set([...members, ...replicas.map(({node}) => node)])].sort((a, b) => a.row - b.row).map(replicaLine)),
      ...shards.sort((a, b) => !!b.move - !!a.move).slice(0, mostShardsNamed).map((shard) => element('div', {}, element('code', {}, shardText(map, shard)))),
      element('small', {}, shards.length > mostShardsNamed ? `and ${shards.length - mostShardsNamed} more shards`
        : id === '0' ? 'holds the shard map' : shards.length || !map.number || map.shards.length < map.total ? '' : 'no shard'));
  }

  pictures.groups = {
    title: 'Groups and shards',
    draw(scene) {
      const map = mapOf(scene);
      const cards = [...replicasOf(scene, map)].sort(([a], [b]) => a - b).map(([id, replicas]) => groupCard(scene, map, id, replicas));
      const others = scene.nodes.filter((node) => node.fact('replicas').length === 0);
      const cell = (shard) => element('span', {className: `entry ${tintOf(map, shard.group)}${shard.move ? ' open' : ''}`, title: `${groupName(map, shard.group)}: ${shardText(map, shard)}`},
        map.shards.length > 16 ? '' : shard.key ? keyText(shard.key) : 'start');
      return [
        element('p', {className: 'note'}, !map.number ? 'No node has the shard map yet.' : `Shard map ${map.number}, in the order of the keys. Shards: ${count(map.total)}` +
          (map.shards.length < map.total ? `, of which the picture has the first ${map.shards.length}.` : '.')),
        element('div', {className: 'key-space'}, ...map.shards.map(cell)),
        element('div', {className: 'board group-cards', tabindex: '0'}, ...cards),
        others.length ? legendOf('Without replicas:', ...others.map((node) => nodeLabel(node))) : '',
      ];
    },
  };
}
