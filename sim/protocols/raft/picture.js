// The Raft logs side by side, from the facts of picture.cpp.
{
  const singleEntries = 10;  // at the end of the longest log

  function logOf(node) {
    const [base = 0, last = 0, commit = 0] = node.fact('log').map(Number);
    return {node, base, last, commit, terms: node.fact('terms').map((value) => value.split(' ').map(Number))};
  }

  // [first, last] for each column. A column stands for several entries if no log changes among them.
  function columnsOf(logs) {
    const longest = Math.max(...logs.map(({last}) => last));
    const starts = new Set([1, ...logs.flatMap(({base, last, commit, terms}) => [base + 1, last + 1, commit + 1, ...terms.map(([first]) => first)])]);
    for (let index = Math.max(1, longest - singleEntries + 1); index <= longest; ++index) starts.add(index);
    const sorted = [...starts].filter((index) => index <= longest).sort((a, b) => a - b);
    return sorted.map((first, i) => [first, (sorted[i + 1] ?? longest + 1) - 1]);
  }

  function entryCell({base, last, commit, terms}, [first, end]) {
    if (first > last) return element('td');
    const term = terms.find(([start]) => start <= first)?.[1];
    const kind = first <= base || term === undefined ? 'old' : `tint${term % 6}`;
    const words = first <= base ? 'snapshot' : String(term ?? '?');
    return element('td', {className: end === commit ? 'commit' : ''}, element('span', {className: `entry ${kind}${first > commit ? ' open' : ''}`}, words));
  }

  function logRow(scene, log, columns) {
    const {node, last, commit} = log;
    const [role, term] = node.fact('role');
    return element('tr', {className: nodeClass(node)},
      element('th', {scope: 'row'}, ...nodeLabel(node, role), role === 'leader' ? reachTag(scene, node) : '',
        element('small', {}, role ? `term ${term}, last ${last}, commit ${commit}` : '')),
      ...columns.map((column) => entryCell(log, column)));
  }

  pictures.raft = {
    title: 'Raft logs',
    followsEnd: true,
    draw(scene) {
      const logs = scene.nodes.map(logOf);
      const columns = columnsOf(logs);
      const head = columns.map(([first, last]) => element('th', {scope: 'col'}, first === last ? String(first) : `${first}–${last}`));
      const hasLeader = scene.nodes.some((node) => !node.condition && node.fact('role')[0] === 'leader');
      return [
        element('div', {className: 'board', tabindex: '0'}, element('table', {className: 'logs'},
          element('tr', {}, element('th', {}, columns.length ? 'index' : 'All logs are empty.'), ...head), ...logs.map((log) => logRow(scene, log, columns)))),
        legendOf([element('span', {className: 'entry tint1'}, '1'), ' committed entry of term 1'], [element('span', {className: 'entry tint1 open'}, '1'), ' not known to be committed'],
          [element('span', {className: 'commit'}, '\u00a0'), ' commit index'], hasLeader ? '' : tag('no running leader', 'bad')),
      ];
    },
  };
}
