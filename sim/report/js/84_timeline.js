// The table of what a protocol reports in its own words, among the faults and the changes of leader.

function buildTimeline() {
  const news = (run.news ?? []).map(([at, step, words]) => ({at, step, order: step, words: text(words)}));
  byId('timeline').hidden = news.length === 0 && !reigns.some(({group}) => group);
  if (byId('timeline').hidden) return;
  if (run.spread) byId('spread').before(byId('timeline'));  // the diagram of so many nodes is several screens high
  const isPartial = news.length < run.newsTotal;
  const events = [
    ...news,
    ...faults.map(({at, order, text: words}) => ({at, step: 0, order, words: element('strong', {className: 'action'}, words)})),
    ...reigns.map((reign) => ({at: reign.from, step: reign.step, order: reign.step, words: `${rowName(reign.row)} is ${officeOf(reign)}`})),
  ].filter(({order}) => !isPartial || order <= news.at(-1).order).sort((a, b) => a.at - b.at || a.order - b.order);
  byId('timeline-note').textContent = 'Click a time to see it in the diagram.' +
    (isPartial ? ` The table ends at ${clock(news.at(-1).at)}; trace.ndjson has the later events.` : '');
  buildTable('timeline', [
    ['at', 'time', ({at, step}) => jumpToNumber(clock(at), step, at)],
    ['event', 'wide', ({words}) => words],
  ], events, 25, '');
}
