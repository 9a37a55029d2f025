// Whether the election, the store and the messages have one leader, in words. Nothing here draws.

const offices = ['election', 'store', 'messages'];

// "node 4 leads the election and the store, nobody the messages"
function whoLeadsWhat(leaders) {
  const there = offices.filter((office) => office in leaders);
  return [...new Set(there.map((office) => leaders[office]))].map((id, i) => {
    const held = there.filter((office) => leaders[office] === id).map((office) => `the ${office}`);
    return `${id === null ? 'nobody' : `node ${id}`} ${i === 0 ? 'leads ' : ''}${held.join(', ').replace(/, ([^,]*)$/, ' and $1')}`;
  }).join(', ');
}

// A member's word on that. Without an election it says none, and its message log tells the rest.
function leadersBy(member, now) {
  const {leaders, leader: store, election} = member.status;
  if (leaders) return leaders;
  if (election || !member.lamport.fresh(now) || member.lamport.status.mode !== 'replicated') return null;
  const messages = member.lamport.status.leader;
  const apart = store !== null && messages !== null && store !== messages;
  return {store, messages, why: apart ? 'without an election each of the two chooses its own leader' : ''};
}

// {verdict, notes}; null where there is the store alone, and in the moment that a hand-over takes.
function leadership(fresh, top, now) {
  const tellers = fresh.filter((m) => leadersBy(m, now));
  // A leader that has just died still counts as answering: the newest term goes first.
  const [teller] = [...tellers].sort((a, b) => b.status.term - a.status.term || (b === top) - (a === top));
  if (!teller) return null;
  const said = leadersBy(teller, now);
  const differs = (other) => offices.some((office) => office in said && office in other && said[office] !== other[office]);
  const others = tellers.filter((m) => holds('other leaders ' + m.id, differs(leadersBy(m, now)), now));
  const apart = said.leads === 'all' && !said.one;
  const amiss = apart || offices.some((office) => said[office] === null);
  if (amiss && !holds('not one leader', true, now)) return null;
  const notes = others.map((m) => `Node ${m.id} says that ${whoLeadsWhat(leadersBy(m, now))}.`);
  if (said.why) notes.unshift(`Why: ${said.why}.`);
  const text = capital(`${apart ? 'not one leader: ' : ''}${whoLeadsWhat(said)}`);
  return {notes, verdict: {tone: amiss || others.length > 0 ? 'odd' : 'good', text}};
}
