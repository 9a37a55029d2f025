// The panel of the membership: who votes, who learns, what a change waits for, and the buttons that begin one.

const counted = (n, word) => `${n} ${word}${n === 1 ? '' : 's'}`;
const nodesOrNobody = (ids) => ids.length > 0 ? nodes(ids) : 'nobody';

function rosterVerdict(roster, now) {
  if (unfounded(now)) return {tone: 'wait', text: 'The members wait for the cluster to be bootstrapped'};
  const [before, after] = electorates(now);
  if (after) return {tone: 'pending', text: `Joint configuration: a decision takes a majority of ${nodesOrNobody(before)}, and one of ${nodesOrNobody(after)}`};
  if (roster.change === 'joint') return {tone: 'pending', text: 'Joint configuration: a decision takes a majority of the old voters, and one of the new'};
  const learners = withRole(roster, 'learner');
  if (roster.wanted.length > 0) {
    const awaited = learners.filter((id) => roster.wanted.includes(id));
    const when = awaited.length > 0 ? ` when ${nodes(awaited)} ${verb(awaited, 'has', 'have')} caught up` : '';
    return {tone: 'pending', text: `A change is pending: ${nodes(roster.wanted)} will vote${when}`};
  }
  const text = `${counted(before.length, 'voter')}${learners.length > 0 ? ' and ' + counted(learners.length, 'learner') : ''}`;
  return {tone: roster.committed ? 'good' : 'pending', text: `${text}: a decision takes ${counted(majorityOf(before.length), 'vote')}`};
}
function rosterNotes(roster, now) {
  const notes = [];
  if (!roster.committed) notes.push('This list is not committed yet.');
  if (typeof roster.change_waits_for === 'string') notes.push(`The change waits: ${roster.change_waits_for}.`);
  if (roster.change === 'taken_back') notes.push('The last change was cancelled.');
  if (roster.level === 1 && !unfounded(now)) notes.push('At level 1 the membership is not stored in the log. Finish the upgrade to change it.');
  const fresh = watched().filter((m) => m.fresh(now));
  const older = idsOf(fresh.filter((m) => m.roster.older));
  if (older.length > 0) notes.push(`${capital(nodes(older))} ${verb(older, 'runs', 'run')} an older version.`);
  const reasonOf = (m) => m.roster.said?.waits_for;
  for (const reason of new Set(fresh.map(reasonOf).filter(Boolean))) {
    notes.push(`${capital(nodes(idsOf(fresh.filter((m) => reasonOf(m) === reason))))}: ${reason}.`);
  }
  return notes;
}
// Empty if the member runs an older version, or cannot tell during an upgrade.
function healthText(health) {
  if (typeof health?.failures_tolerated !== 'number') return '';
  const figure = `${health.healthy ? 'Healthy' : 'Not healthy'}: ${counted(health.failures_tolerated, 'more member')} may fail.`;
  return [figure, ...health.problems.slice(0, 3).map((problem) => `${capital(problem)}.`)].join(' ');
}
// The worst health that a member reports; among equals, that of the teller.
function lowestHealth(teller, now) {
  const others = watched().filter((m) => m.fresh(now) && m.roster.said?.cluster_id === teller.roster.said.cluster_id);
  const known = [teller, ...others].map((m) => m.status.health).filter((health) => typeof health?.failures_tolerated === 'number');
  return known.sort((a, b) => a.failures_tolerated - b.failures_tolerated || a.healthy - b.healthy)[0];
}
function prospectOf(seat, roster) {
  if (!seat.counts) return 'returned with a different data directory: does not count yet';
  if (seat.role === 'coming') return 'in the new configuration only';
  if (seat.role === 'leaving') return 'in the old configuration only';
  const wanted = roster.wanted.includes(seat.id);
  if (seat.role === 'learner') return wanted ? 'votes when it has caught up' : 'does not vote until it is promoted';
  return roster.wanted.length > 0 && !wanted ? 'leaves with this change' : '';
}
function progressOf(seat, teller) {
  if (teller.status.role !== 'leader') return '';
  if (seat.id === teller.id) return 'leads';
  if (number(seat.behind) === null) return 'silent to the leader';
  if (seat.behind === 0) return 'caught up';
  return needsSnapshot(teller.status.log.commit - seat.behind, teller) ? 'needs a snapshot' : `${whole(seat.behind)} behind`;
}

function drawRoster(now) {
  // During an upgrade the leader may be of the version that tells none.
  const teller = [witness(now), ...inOrder()].find((m) => m?.status && m.roster.said);
  byId('roster').hidden = !teller;
  if (!teller) return;
  const roster = teller.roster.said;
  const age = now - teller.roster.at;
  const stale = age > staleAfter + pollEvery;
  const verdict = rosterVerdict(roster, now);
  say(byId('roster-verdict'), (stale ? 'Last known. ' : '') + verdict.text);
  const health = lowestHealth(teller, now);
  say(byId('roster-health'), stale ? '' : healthText(health));
  put(byId('roster-headline'), 'data-tone', stale ? 'wait' : verdict.tone === 'good' && health?.healthy === false ? 'pending' : verdict.tone);
  list(byId('roster-notes'), rosterNotes(roster, now), (note) => note, (note) => make('li', {}, note));
  const entry = roster.cluster_id === null ? '' : ` · entry ${whole(roster.index)} · cluster id ${roster.cluster_id}`;
  say(byId('roster-source'), `By node ${teller.id}${stale ? ', ' + ago(age) : ''} · level ${roster.level}${entry}`);
  list(byId('seats'), [...roster.members].sort((a, b) => a.id - b.id), (seat) => seat.id, buildSeat, (row, seat) => updateSeat(row, seat, teller));
  byId('add-member').hidden = byId('add-learner').hidden = roster.level === 1;
  byId('take-back').hidden = roster.change !== 'learning';
  byId('bootstrap').hidden = !unfounded(now);
  byId('finish-upgrade').hidden = roster.level >= (roster.newest_level ?? 2) || unfounded(now);
}
function buildSeat({id}) {
  const button = (kind, word) => {
    const element = make('button', {'data-action': kind, 'aria-label': `${word}: node ${id}`}, word);
    element.addEventListener('click', () => openChange(kind, id));
    return element;
  };
  return make('li', {}, make('b', {}, `Node ${id}`), make('span', {}, make('b', {class: 'role'}), ' ', make('span', {class: 'prospect'})),
    make('span', {class: 'progress'}), make('span', {class: 'note'}, make('span', {class: 'pair peer'}), ' ', make('span', {class: 'pair api'})),
    make('div', {class: 'buttons'}, button('promote', 'Promote'), button('address', 'New address'), button('replace', 'Replace'), button('remove', 'Remove')));
}
function updateSeat(row, seat, teller) {
  const part = (name) => row.querySelector('.' + name);
  const roster = teller.roster.said;
  put(row, 'data-role', seat.counts ? seat.role : 'uncounted');
  say(part('role'), String(seat.role));
  say(part('prospect'), prospectOf(seat, roster));
  say(part('progress'), progressOf(seat, teller));
  say(part('peer'), `peer ${seat.peer},`);
  say(part('api'), `API ${seat.api}`);
  part('buttons').hidden = roster.level === 1;
  row.querySelector('[data-action=promote]').hidden = !promotable(roster).includes(seat.id);
}
const promotable = (roster) => withRole(roster, 'learner').filter((id) => !roster.wanted.includes(id));
