// Puts the page together: draws four times a second what is known, and samples it twice.

function drawHeadline(now) {
  const {verdict, notes} = story(now);
  say(byId('verdict'), verdict.text);
  put(byId('headline'), 'data-tone', verdict.tone);
  list(byId('notes'), notes, (note) => note, (note) => make('li', {}, note));
  drawToken();
  const status = home.status;
  if (!status) return;
  say(byId('cluster'), `Lockstep, cluster ${status.cluster}`);
  say(byId('origin'), `page of node ${home.id}${balanced ? ' through the load balancer' : ''}, ${home.live ? 'live' : home.fresh(now) ? 'polled every second' : 'not answering'} · version ${status.version}`);
  const title = `${currentView === 'overview' ? '' : viewNames[currentView] + ': '}${verdict.text} – Lockstep`;
  if (document.title !== title) document.title = title;
}

function drawElections(now) {
  const all = [...reigns(now), ...lamportReigns(now)].sort((a, b) => a.from - b.from).slice(-30).reverse();
  list(byId('elections'), all, (r) => r.key ?? `${r.term} ${r.leader}`, () => make('tr', {}, make('td'), make('td'), make('td'), make('td')), (row, r) => {
    const lasted = r.leader === null || (r.to === null && !r.lasts) ? '' : span((r.to ?? now) - r.from);
    const became = r.lasts ? `${r.end}, for ${lasted}` : r.end + (lasted && ` (led ${lasted})`);
    [r.term === null ? 'messages' : whole(r.term), r.leader === null ? 'nobody' : `node ${r.leader}`, clock(r.from), became].forEach((text, i) => say(row.children[i], text));
  });
}

const eventWords = {
  ...lamportEventWords,
  one_leader: (e) => `sees one leader: ${e.text}`,
  leaders_apart: (e) => `does not see one leader: ${e.text}`,
  became_leader: (e) => `became leader of term ${e.term}`,
  became_candidate: (e) => `stands for election in term ${e.term}`,
  became_pre_candidate: (e) => `heard no leader in term ${e.term}, starts a pre-vote`,
  became_follower: (e) => leaderIn(e) ? `follows node ${leaderIn(e)} in term ${e.term}` : `is a follower in term ${e.term}, knows no leader`,
  stepped_down: endWords,
  transfer_began: (e) => `hands the store over to node ${fieldsOf(e).to}`,
  vote_cast: (e) => `voted for node ${fieldsOf(e).candidate} in term ${e.term}`,
};
// "log_truncated{from=7}" becomes "log truncated: from 7". Other texts stay as they are.
function plainWords(text) {
  const [, kind, fields] = /^(\w+)\{(.*)\}$/.exec(text) ?? [];
  return kind ? [kind, fields].filter(Boolean).join(': ').replace(/[_=]/g, ' ') : text;
}
function faultWords(event) {
  const said = fieldsOf(event);
  if (said.peer === undefined) return event.text;
  const way = said.direction === 'in' ? `from node ${said.peer}` : said.direction === 'out' ? `to node ${said.peer}` : `with node ${said.peer}`;
  if (said.cut) return `cut its link ${way}`;
  const rest = Object.entries(said).filter(([key]) => key !== 'peer' && key !== 'direction' && key !== 'cut');
  return rest.length === 0 ? `healed its link ${way}` : `disturbs its link ${way}: ${rest.map(([key, value]) => `${key} ${value}`).join(', ')}`;
}
eventWords.faults = faultWords;
function drawEvents() {
  const all = everSeen().flatMap((m) => [...m.events.values()].filter((e) => e.kind !== 'committed').map((event) => ({m, event, at: m.moment(event)})))
    .sort((a, b) => a.at - b.at || a.event.number - b.event.number);
  // A member that is cut off asks again and again: that is one line.
  const lines = [];
  const latest = new Map();
  for (const {m, event, at} of all) {
    const words = eventWords[event.kind]?.(event, m) || plainWords(event.text || String(event.kind));
    if (latest.get(m)?.words === words) { latest.get(m).times++; continue; }
    latest.set(m, {m, at, words, times: 1, key: `${m.id} ${event.number} ${event.time}`});
    lines.push(latest.get(m));
  }
  list(byId('events'), lines.slice(-60).reverse(), (line) => line.key,
    ({m}) => make('li', {}, make('time'), make('b', {}, `node ${m.id} `), make('span')),
    (item, {at, words, times}) => {
      say(item.firstChild, clock(at));
      say(item.lastChild, times === 1 ? words : `${words} (${times} times)`);
    });
}

let drawn = 0;
function draw() {
  const now = Date.now();
  if (members.size === 0) { drawHeadline(now); return; }
  drawHeadline(now);
  drawRing(now);
  drawFaults(now);
  drawCards(now);
  drawRoster(now);
  drawElection(now);
  drawLamport(now);
  drawFiles(now);
  drawOverview(now);
  if (drawn++ % 2 === 0) {
    takeSample(now);
    drawGroups(now);
    drawTime(now);
    drawElections(now);
    drawEvents();
    drawElectionHistory();
    drawMessages();
  }
}
sawNews = noteLeader;
watchPointer();
listenToViews();
listenToToken();
listenToReader();
listenToRoster();
listenToElection();
listenToMessages();
listenToFiles();
startAsking();
setInterval(draw, 250);
addEventListener('resize', () => members.size > 0 && drawTime(Date.now()));
draw();
