// The ends of the nodes' message logs side by side, from the facts of picture.cpp.
{
  const byStamp = (a, b) => a.time - b.time || a.id - b.id;

  function entriesOf(node, name) {
    return node.fact(name).map((value) => {
      const [time, id, words] = splitValue(value, 2);
      return {time: +time, id: +id, words, stamp: `${time}.n${id}`};
    });
  }

  // The facts have only the newest entries, so a log may have more than its column shows.
  function logOf(node) {
    const [shown, held] = [entriesOf(node, 'shown'), entriesOf(node, 'held')];
    return {node, shown, held, length: +(node.fact('length')[0] ?? 0)};
  }

  function messageCell({shown, held, length}, entry) {
    const box = ({words}, kind, ...before) => element('td', {}, element('span', {className: `entry message tint${entry.id % 6} ${kind}`}, ...before, element('bdi', {}, words)));
    const place = shown.findIndex(({stamp}) => stamp === entry.stamp);
    if (place >= 0) return box(shown[place], '', element('b', {}, `${length - place}. `));
    const waiting = held.find(({stamp}) => stamp === entry.stamp);
    if (waiting) return box(waiting, 'open');
    const isEarlier = length > shown.length && byStamp(entry, shown.at(-1)) < 0;
    const mayBeHeld = held.length >= 4 && byStamp(entry, held.at(-1)) < 0 && (!shown.length || byStamp(entry, shown[0]) > 0);
    return element('td', {className: 'note'}, isEarlier || mayBeHeld ? '⋮' : '');
  }

  function logHead(scene, {node, length}) {
    const regions = run.manifest?.regions?.nodes;
    const [role] = node.fact('role');
    return element('th', {scope: 'col', className: nodeClass(node)}, ...nodeLabel(node, role === 'member' ? '' : role), chiefs.has(role) ? reachTag(scene, node) : '',
      regions ? element('div', {}, regions[node.row % regions.length]) : '',
      element('small', {}, role ? `clock ${node.fact('clock')[0]}, shows ${count(length)}` : ''));
  }

  pictures.lamport = {
    title: 'Message logs',
    draw(scene) {
      const logs = scene.nodes.map(logOf);
      const entries = [...new Map(logs.flatMap(({shown, held}) => [...shown, ...held]).map((entry) => [entry.stamp, entry])).values()].sort(byStamp);
      const rows = entries.map((entry) => element('tr', {}, element('th', {scope: 'row'}, entry.stamp), ...logs.map((log) => {
        const cell = messageCell(log, entry);
        if (log.node.condition) cell.classList.add('stopped');
        return cell;
      })));
      return [
        element('div', {className: 'board', tabindex: '0'}, element('table', {className: 'logs messages'},
          element('tr', {}, element('th', {}, 'stamp'), ...logs.map((log) => logHead(scene, log))), ...rows)),
        entries.length ? legendOf('A stamp is a Lamport time and the node that gave it.', [element('span', {className: 'entry tint1'}, '3.'), ' shown as the third'],
          [element('span', {className: 'entry tint1 open'}, '\u00a0'), ' held, not shown'], '⋮ left out of the picture')
          : element('p', {}, 'No node holds a message.'),
      ];
    },
  };
}
