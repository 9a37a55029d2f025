// Who the members are by a member's log (GET /v1/members), and whose word on that the page takes. Nothing here draws.

class RosterFacts {
  constructor(member) {
    this.member = member;
    this.said = null;          // its own words; null until the first, and of an older version
    this.at = -Infinity;
    this.older = false;        // it answered 404, which browsers write on the console: asked again after a start or a silence
    this.asking = false;
  }
  async ask() {
    if (this.asking || this.older) return;
    this.asking = true;
    try {
      this.said = await this.member.get('/v1/members');
      this.at = Date.now();
    } catch (error) {
      if (error.status === 404) Object.assign(this, {older: true, said: null});
    }
    this.asking = false;
  }
}

// Whose list of members is shown: the leader's, else the newest. One that was cut off or removed still tells an old list.
function witness(now) {
  const clusterOf = (m) => m.roster.said?.cluster_id;
  const heard = watched().filter((m) => m.status && (!clusterOf(m) || !clusterOf(home) || clusterOf(m) === clusterOf(home)));
  const led = heard.filter((m) => m.fresh(now) && m.status.leader !== null);
  const term = Math.max(...led.map((m) => m.status.term));
  const index = (m) => m.roster.said?.index ?? 0;
  return led.find((m) => m.status.role === 'leader' && m.status.term === term)
    ?? heard.sort((a, b) => index(b) - index(a) || b.fresh(now) - a.fresh(now) || b.status.log.commit - a.status.log.commit)[0] ?? null;
}
const rosterNow = (now) => witness(now)?.roster.said ?? null;
const withRole = (roster, ...roles) => idsOf(roster.members.filter((seat) => roles.includes(seat.role)));
const isLearner = (id, now) => rosterNow(now)?.members.find((seat) => seat.id === id)?.role === 'learner';

// The ids of which a decision takes a majority: one list, or in a joint configuration the old and the new (Ongaro, 4.3).
function electorates(now) {
  const roster = rosterNow(now);
  if (!roster) return [idsOf(inOrder())];
  const [before, after] = [withRole(roster, 'voter', 'leaving'), withRole(roster, 'voter', 'coming')];
  return before.join() === after.join() ? [after] : [before, after];
}
// The first of them in which `ids` are no majority, as {there, of}; null if they are enough.
function shortfall(ids, now) {
  const counts = (id) => rosterNow(now)?.members.find((seat) => seat.id === id)?.counts !== false;
  return electorates(now).map((all) => ({there: all.filter((id) => ids.includes(id) && counts(id)).length, of: all.length}))
    .find(({there, of}) => there < majorityOf(of)) ?? null;
}
// A member with an empty folder waits in a cluster as well, so nobody may have a log.
function unfounded(now) {
  const roster = rosterNow(now);
  return Boolean(roster?.waits_for) && roster.cluster_id === null && inOrder().every((m) => !m.status?.log.last);
}
