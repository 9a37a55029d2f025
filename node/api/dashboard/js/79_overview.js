// The five systems in a few words each, what to do about one that is switched off, and the way to the calendar.

const calendarServers = () => inOrder().filter((m) => m.status?.agenda);
// A node that is cut off still answers this page, but is not ready.
const servesCalendar = (m, now) => m.fresh(now) && m.status.ready !== false;
// Null if nobody serves it. From outside, the calendar is at the host that leads to the member, on the port of listen.agenda.
function calendarAddress(now) {
  const [member] = calendarServers().sort((a, b) => servesCalendar(b, now) - servesCalendar(a, now) || b.fresh(now) - a.fresh(now) || (b === home) - (a === home));
  if (!member) return null;
  const [, host, port] = /^(.*):(\d+)$/.exec(member.status.agenda);
  const isOwn = !outside && !balanced && !['0.0.0.0', '[::]'].includes(host);
  return `${location.protocol}//${isOwn ? host : new URL(member.base || location.origin).hostname}:${port}/`;
}
function calendarVerdict(now) {
  const fresh = calendarServers().filter((m) => m.fresh(now));
  if (fresh.length === 0) return {tone: 'bad', text: 'No node that serves the calendar answers'};
  if (home.status.groups !== true) return {tone: 'bad', text: 'The calendar needs a sharded cluster: run lockstepctl shard'};
  const groups = groupsSeen.map && !groupsSeen.refusal ? groupsVerdict(groupsSeen.map) : null;
  if (groups?.tone === 'bad') return groups;
  const serving = idsOf(fresh.filter((m) => servesCalendar(m, now)));
  if (serving.length === 0) return {tone: 'bad', text: 'No node that serves the calendar is ready'};
  const text = `${capital(nodes(serving))} ${verb(serving, 'serves', 'serve')} the calendar`;
  const failing = idsOf(calendarServers()).filter((id) => !serving.includes(id));
  return failing.length === 0 ? {tone: 'good', text} : {tone: 'odd', text: `${text}; ${nodes(failing)} ${verb(failing, 'does', 'do')} not`};
}

const amount = (n, word) => `${whole(n)} ${word}${n === 1 ? '' : 's'}`;
function storeFacts(now) {
  const {kv, groups, log} = witness(now).status;
  return groups ? `Sharded: ${groupsSeen.map ? groupsVerdict(groupsSeen.map).text : 'the keys are in several groups'}`
    : `${amount(kv.keys, 'key')}, ${whole(log.commit)} log ${log.commit === 1 ? 'entry' : 'entries'} committed`;
}
function electionFacts(now) {
  const chief = chiefOf(now);
  const banned = [...new Set(struckMembers().map((one) => one.node))];
  return `${chief ? `Score ${points(chief.election.status.score.total)}; ` : ''}${banned.length > 0 ? nodes(banned) : 'nobody'} ${banned.length > 1 ? 'are' : 'is'} banned from voting`;
}
function messagesFacts() {
  const [latest] = messagesNow();
  return `${amount(Math.max(...keepers().map((m) => m.lamport.status.log.messages)), 'message')}${latest ? `, the latest “${latest.text}”` : ''}`;
}

// `runs`: whether a member's status says that the system is on. `known`: the members whose state of it the page has.
const systems = [
  {view: 'store', title: 'Key-value store', runs: () => true, known: inOrder, facts: storeFacts,
    verdict: (now) => verdictOn(inOrder(), inOrder().filter((m) => m.fresh(now)), leadersNow(now), now)},
  {view: 'calendar', title: 'Calendar', runs: (status) => Boolean(status.agenda), known: calendarServers, verdict: calendarVerdict, facts: () => ''},
  {view: 'election', title: 'Leader election', runs: (status) => status.election, known: voters, verdict: electionVerdict, facts: electionFacts},
  {view: 'messages', title: 'Message log', runs: (status) => status.messages, known: keepers, verdict: lamportVerdict, facts: messagesFacts},
  {view: 'files', title: 'File search', runs: (status) => status.files, known: sharers, verdict: filesVerdict,
    facts: () => `${amount(sharers().reduce((sum, m) => sum + m.files.status.files, 0), 'file')} offered, counting copies`}];

function summaryOf(system, now) {
  if (!inOrder().some((m) => m.status && system.runs(m.status))) return {tone: 'off', text: 'Switched off', facts: ''};
  if (system.known().length === 0) return {tone: 'wait', text: forbidden.size > 0 ? 'Not shown with this token' : 'No response yet', facts: ''};
  return {...system.verdict(now), facts: system.facts(now)};
}
function membersSummary(now) {
  const roster = rosterNow(now);
  if (!roster) return {tone: 'wait', text: amount(members.size, 'member'), facts: ''};
  const health = lowestHealth(witness(now), now);
  const {tone, text} = rosterVerdict(roster, now);
  return {tone: tone === 'good' && health?.healthy === false ? 'odd' : tone, text, facts: healthText(health)};
}

function buildTile({view, title}) {
  const tile = make('li', {class: 'tile'}, make('h3', {}, make('a', {href: viewAddress(view)}, title)), make('p', {class: 'state'}), make('p', {class: 'note facts'}),
    make('a', {class: 'switch-on', href: viewAddress(view), hidden: true}, 'How to switch it on'));
  if (view === 'calendar') tile.append(calendarLink());
  return tile;
}
const calendarLink = () => make('a', {class: 'calendar-link', hidden: true}, 'Open the calendar');

function drawOverview(now) {
  const summaries = systems.map((system) => ({...system, ...summaryOf(system, now)}));
  list(byId('tiles'), [...summaries, {key: 'members', view: 'store', title: 'Members', ...membersSummary(now)}], (one) => one.key ?? one.view, buildTile, (tile, {tone, text, facts}) => {
    put(tile, 'data-tone', tone);
    say(tile.querySelector('.state'), text);
    say(tile.querySelector('.facts'), facts);
    tile.querySelector('.switch-on').hidden = tone !== 'off';
  });
  for (const {view, tone} of summaries.filter((one) => one.view !== 'store')) byId(`${view}-off`).hidden = tone !== 'off';
  const shown = summaries.find((one) => one.view === currentView);
  say(byId('view-pending'), shown && shown.tone !== 'off' && shown.known().length === 0 ? `${shown.text}.` : '');

  const calendar = summaries.find((one) => one.view === 'calendar');
  byId('calendar').hidden = calendar.tone === 'off';
  say(byId('calendar-verdict'), calendar.text);
  put(byId('calendar-headline'), 'data-tone', calendar.tone);
  const address = calendarAddress(now);
  for (const link of document.querySelectorAll('.calendar-link')) {
    link.hidden = address === null;
    put(link, 'href', address);
  }
}
