// The overlay in rings around a peer that searches, one ring for each hop, from the facts of picture.cpp.
{
  const [mostLabels, mostHopRows, mostChoices] = [130, 12, 200];
  let wanted = '';  // the query that the reader has chosen

  const isNotable = (peer) => peer.hop === 0 || peer.isOwner || peer.mischief.length > 0;

  function svg(name, attributes, ...content) {
    const made = document.createElementNS('http://www.w3.org/2000/svg', name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
    made.append(...content);
    return made;
  }

  // By ID. Each has the events about it, in order.
  function allQueries() {
    const queries = new Map((pictured.named.get('asks') ?? []).map(({order, row, values: [id, ttl, words]}) => [id, {id, order, row, ttl, words, hears: [], drops: [], answers: [], ends: []}]));
    const ofStep = new Map([...queries.values()].map((query) => [query.order, query]));
    for (const name of ['hears', 'drops', 'answers', 'ends']) {
      for (const event of pictured.named.get(name) ?? []) {
        queries.get(event.values[0])?.[name].push(event);
        if (!ofStep.has(event.order)) ofStep.set(event.order, queries.get(event.values[0]));
      }
    }
    return {queries: [...queries.values()], ofStep};
  }

  function neighboursOf(scene) {
    const neighbours = scene.nodes.map(() => []);
    for (const node of scene.nodes) {
      for (const id of node.fact('higher_neighbours').filter((one) => one <= run.nodes)) {
        neighbours[node.row].push(id - 1);
        neighbours[id - 1].push(node.row);
      }
    }
    return neighbours;
  }

  // By row: who brought the query first, and when. It includes later steps, so that peers keep their places.
  function treeOf(query, lastStep) {
    const tree = new Map([[query.row, {hop: 0, order: query.order}]]);
    for (const {row, order, values} of query.hears) {
      const parent = values[1] - 1;
      if (order <= lastStep && !tree.has(row) && tree.has(parent)) tree.set(row, {parent, order, hop: tree.get(parent).hop + 1});
    }
    return tree;
  }

  // Without a query, the rings are the distances from the first peer.
  function overlayTree(neighbours) {
    const tree = new Map([[0, {hop: 0}]]);
    for (const [parent, {hop}] of tree) for (const row of neighbours[parent]) if (!tree.has(row)) tree.set(row, {parent, hop: hop + 1});
    return tree;
  }

  // Each subtree gets a sector. Peers outside the tree lie on the outer ring.
  function placesOf(tree, peers, size) {
    const outside = Array.from({length: run.nodes}, (_, row) => row).filter((row) => !tree.has(row));
    const entries = [...tree];
    const rings = Math.max(1, entries.reduce((most, [, {hop}]) => Math.max(most, hop), 0) + (outside.length ? 1 : 0));
    const gap = (size / 2 - 22) / (rings + 0.2);
    const [leaves, next, places] = [new Map(), new Map(), []];
    for (const [row, {parent}] of entries.toReversed()) leaves.set(parent, (leaves.get(parent) ?? 0) + (leaves.get(row) ?? 1));
    const place = (row, ring, turn) => {
      const radius = ring && gap * (ring + (run.nodes > mostLabels ? ((row * 0.618) % 1 - 0.5) * 0.4 : 0));
      places[row] = [size / 2 + radius * Math.sin(2 * Math.PI * turn), size / 2 - radius * Math.cos(2 * Math.PI * turn)].map((value) => +value.toFixed(1));
    };
    for (const [row, {parent, hop}] of entries) {
      const [first, width] = [next.get(parent) ?? 0, leaves.get(row) ?? 1];
      next.set(parent, first + width).set(row, first);
      place(row, hop, (first + width / 2) / leaves.get(undefined));
    }
    // On a crowded ring, owners and liars with consecutive numbers would hide each other.
    const apart = outside.length > mostLabels ? outside.filter((row) => isNotable(peers[row])) : [];
    for (const rows of [outside, apart]) rows.forEach((row, i) => place(row, rings, i / rows.length));
    return {places, radii: Array.from({length: rings > 30 ? 0 : rings - (outside.length ? 1 : 0)}, (_, i) => gap * (i + 1))};
  }

  function peerOf(scene, node, neighbours, query, tree, answered) {
    const mischief = [...node.fact('mischief'), ...(node.isTraitor ? ['traitor'] : [])];
    const offers = node.fact('offers');
    const isOwner = query ? offers.includes(query.words) || (answered.has(node.row) && !mischief.length) : offers.length > 0;
    const isCutOff = node.isCutOff || (neighbours.length > 0 && !neighbours.some((row) => scene.linked(node.row, row)));
    const absence = node.condition || (node.fact('away').length ? 'logged out' : '');
    const hop = tree.get(node.row)?.order <= scene.order ? tree.get(node.row).hop : undefined;
    return {row: node.row, mischief, isOwner, isCutOff, absence, hop, hasAnswered: answered.has(node.row)};
  }

  function mark({mischief = [], isOwner, isCutOff, absence, hop, hasAnswered}, [x, y], radius) {
    const r = mischief.length || isOwner || hop === 0 ? Math.max(radius * 1.3, 4.5) : radius;
    const kind = mischief.length ? 'liar' : isOwner ? 'owner' : 'peer';
    const isFilled = kind === 'peer' ? hop !== undefined : hasAnswered;
    const attributes = {class: `${absence ? 'absent' : kind}${isFilled && !absence ? ' filled' : ''}`};
    return svg('g', {},
      kind === 'liar' ? svg('path', {...attributes, d: `M${x} ${y - r * 1.2}l${r * 1.1} ${r * 2}h${-r * 2.2}z`})
        : kind === 'owner' ? svg('rect', {...attributes, x: x - r, y: y - r, width: 2 * r, height: 2 * r}) : absence ? '' : svg('circle', {...attributes, cx: x, cy: y, r}),
      absence ? svg('path', {class: 'cross', d: `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`}) : '',
      isCutOff && !absence ? svg('circle', {class: 'cut-ring', cx: x, cy: y, r: r + 2}) : '');
  }

  function overlayView(scene, peers, neighbours, tree) {
    const size = Math.min(560, byId('picture-body').clientWidth);
    const {places, radii} = placesOf(tree, peers, size);
    const links = {link: [], 'link broken': [], 'link used': []};
    neighbours.forEach((others, a) => others.filter((b) => a < b).forEach((b) => {
      if (!peers[a].absence && !peers[b].absence) links[scene.linked(a, b) ? 'link' : 'link broken'].push([a, b]);
    }));
    for (const {row, hop} of peers) if (hop > 0) links['link used'].push([tree.get(row).parent, row]);
    const radius = Math.max(1.8, Math.min(7, size / 9 / Math.sqrt(run.nodes)));
    const labelsAll = run.nodes <= mostLabels && size * 3 > run.nodes * 14;
    const labelsNotable = peers.filter(isNotable).length <= size / 20;
    const marks = peers.toSorted((a, b) => isNotable(a) - isNotable(b)).map((peer) => {
      const [x, y] = places[peer.row];
      const group = mark(peer, [x, y], radius);
      group.dataset.peer = rowName(peer.row);
      group.append(svg('title', {}, [rowName(peer.row), peer.absence, peer.isCutOff && 'cut off', peer.hop && `hop ${peer.hop}`, peer.isOwner && 'owner',
        ...peer.mischief, peer.hasAnswered && 'sent a hit'].filter(Boolean).join(', ')));
      if (labelsAll || peer.hop === 0 || (labelsNotable && isNotable(peer))) group.append(svg('text', {x, y: y - radius - 5, class: isNotable(peer) ? 'notable' : ''}, rowName(peer.row)));
      return group;
    });
    return svg('svg', {class: `overlay${run.nodes > mostLabels ? ' dense' : ''}`, width: size, height: size, role: 'img', 'aria-label': 'The overlay; the table beside it has the numbers'},
      ...radii.map((r) => svg('circle', {class: 'ring', cx: size / 2, cy: size / 2, r})),
      ...Object.entries(links).map(([name, pairs]) => svg('path', {class: name, d: pairs.map(([a, b]) => `M${places[a]}L${places[b]}`).join('')})), ...marks);
  }

  function hopTable(peers) {
    const deepest = Math.min(mostHopRows, peers.reduce((most, {hop = 0}) => Math.max(most, hop), 0));
    const rows = Array.from({length: deepest}, (_, i) => [i + 1 < mostHopRows ? `hop ${i + 1}` : `hop ${mostHopRows} or later`, peers.filter(({hop}) => Math.min(hop, mostHopRows) === i + 1)]);
    rows.push(['not reached', peers.filter(({hop}) => hop === undefined)]);
    const columns = [['peers', () => true], ['owners', (peer) => peer.isOwner], ['liars', (peer) => peer.mischief.length], ['hits', (peer) => peer.hasAnswered], ['gone', (peer) => peer.absence]];
    return element('table', {}, element('tr', {}, element('th'), ...columns.map(([name]) => element('th', {className: 'number'}, name))),
      ...rows.map(([name, some]) => element('tr', {}, element('th', {scope: 'row'}, name), ...columns.map(([, holds]) => element('td', {className: 'number'}, count(some.filter(holds).length))))));
  }

  function queryText({row, words, ttl, order}) {
    const place = placeOfNumber(order);
    return `${rowName(row)} asks for “${words}”, TTL ${ttl}, at ${place < 0 ? `step ${count(order)}` : clock(steps.at[place])}`;
  }

  function queryView(scene, queries, query, peers) {
    const past = (events) => events.filter(({order}) => order <= scene.order);
    const [end] = past(query.ends);
    const choice = element('select', {id: 'picture-query', 'aria-label': 'Query', onchange: () => { wanted = choice.value; drawPicture(); }},
      element('option', {value: ''}, 'the selected step’s query, or the latest'),
      ...[...new Set([query, ...queries.slice(-mostChoices).reverse()])].map((one) => element('option', {value: one.id, selected: one.id === wanted}, queryText(one))));
    const [hits, drops] = [peers.filter((peer) => peer.hasAnswered), past(query.drops).length];
    return [choice, element('p', {}, element('strong', {}, queryText(query) + '.'),
      ` It has reached ${count(peers.filter(({hop}) => hop > 0).length)} of ${count(run.nodes - 1)} peers with ${count(past(query.hears).length + drops)} messages${drops ? `, of which ${count(drops)} were dropped` : ''}.`,
      ` Hits sent: ${count(hits.length)}, by liars: ${count(hits.filter(({mischief}) => mischief.length).length)}.`, end ? ` The search ended with ${end.values[1]} sources.` : ''), hopTable(peers)];
  }

  pictures.flood = {
    title: 'Overlay and query',
    draw(scene) {
      const all = pictured.cache.queries ??= allQueries();
      const queries = all.queries.filter(({order}) => order >= scene.stretch[0] && order <= scene.order);
      const query = queries.find(({id}) => id === wanted) ?? queries.find((one) => one === all.ofStep.get(scene.order)) ?? queries.at(-1);
      const neighbours = neighboursOf(scene);
      const tree = query ? treeOf(query, scene.stretch[1]) : overlayTree(neighbours);
      const answered = new Set(query?.answers.filter(({order}) => order <= scene.order).map(({row}) => row));
      const peers = scene.nodes.map((node) => peerOf(scene, node, neighbours[node.row], query, tree, answered));
      const key = (peer, words) => [svg('svg', {class: 'overlay', width: 16, height: 16, 'aria-hidden': 'true'}, mark(peer, [8, 8], 4)), ' ' + words];
      const earlier = scene.stretch[0] > 1 ? ` This page lacks the queries that began before step ${count(scene.stretch[0])}.` : '';
      return [element('div', {className: 'beside'}, overlayView(scene, peers, neighbours, tree), element('div', {},
        ...(query ? queryView(scene, queries, query, peers) : [element('p', {}, `${earlier ? 'No query to show.' : 'No query has begun.'} The rings are the distances from n1.`)]),
        legendOf(key({hop: 1}, 'reached'), key({}, 'not reached'), key({isOwner: true}, 'owner'), key({mischief: ['']}, 'liar or other rogue'),
          key({absence: 'down'}, 'gone: down, paused or logged out'), key({isCutOff: true}, 'cut off')),
        element('p', {className: 'note'}, `An owner or a liar is filled once it has sent a hit. Blue links brought the query first, and orange links are cut.${earlier}`)))];
    },
  };
}
