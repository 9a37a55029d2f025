// What was, of the message log: its part of a sample, and who led it when. Nothing here draws.

function lamportSample(now) {
  const said = keepers().filter((m) => m.lamport.fresh(now)).map((m) => m.lamport.status);
  if (said.length === 0) return {stamping: keepers().length === 0};
  const busiest = said.reduce((most, one) => one.per_s.posted > most.per_s.posted ? one : most);
  return {
    stamping: said.some((one) => one.leader !== null || one.mode === 'multicast'),
    // Not the most: who catches up shows much at once.
    shown: said.map((one) => one.per_s.shown).sort((a, b) => a - b)[Math.floor(said.length / 2)],
    posted: said.reduce((sum, one) => sum + one.per_s.posted, 0),
    post_mean: busiest.recent?.mean_ms || null, post_p95: busiest.recent?.p95_ms || null,
  };
}

const isAppointed = (event) => fieldsOf(event).appointed;
const asideWords = {no_majority: 'no majority answers', behind: 'it has not caught up', full_disk: 'its disk is full', slow_disk: 'its disk is slow'};
const lamportEventWords = {
  messages_stands_aside: (e) => `cannot lead the messages: ${asideWords[fieldsOf(e).reason] ?? plainWords(e.text)}`,
  messages_election: () => 'stands for leader of the messages',
  messages_leader: (e, m) => `${leaderIn(e) === m.id ? 'leads' : `follows node ${leaderIn(e)} in`} the messages${isAppointed(e) ? ', by appointment' : ''}`,
  messages_leader_silent: (e) => `hears nothing of node ${leaderIn(e)}, which led the messages`,
};

// As those of reigns(). They have no terms: one lasts until any member misses its leader or names another.
function lamportReigns(now) {
  const told = everSeen().flatMap((m) => [...m.events.values()].filter((e) => /^messages_leader/.test(e.kind)).map((event) => ({event, at: m.moment(event)})));
  const all = [];
  for (const {event, at} of told.sort((a, b) => a.at - b.at)) {
    const leader = leaderIn(event);
    const current = all.at(-1)?.to === null ? all.at(-1) : null;
    if (event.kind === 'messages_leader_silent') {
      if (current?.leader === leader) Object.assign(current, {to: at, lasts: false, end: 'fell silent'});
    } else if (current?.leader !== leader) {
      if (current) Object.assign(current, {to: at, lasts: false, end: `followed by node ${leader}`});
      all.push({term: null, key: `${leader} ${event.time}`, leader, from: at, to: null, lasts: true, end: 'leads'});
    }
  }
  // A member's own word on the present counts for more than what one that is cut off has told.
  for (const reign of new Map(all.map((one) => [one.leader, one])).values()) {
    const facts = members.get(reign.leader)?.lamport;
    if (facts?.fresh(now) && facts.status.role === 'coordinator') Object.assign(reign, {to: null, lasts: true, end: 'leads'});
    else if (reign.to === null && !facts?.fresh(now)) Object.assign(reign, {to: Math.max(reign.from, facts?.at ?? 0), lasts: false, end: 'its node has not answered since'});
  }
  return all;
}
