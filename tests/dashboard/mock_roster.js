// The membership of the made-up cluster (mock.js). A change stays at each of its stages until a test says `advance`.
'use strict';
const crypto = require('crypto');

class Roster {
  constructor(cluster, {founded = true, level = founded ? 2 : 1, older = false}) {
    Object.assign(this, {cluster, founded, level, older, index: cluster.first, change: 'done', wanted: [], members: [],
      frozen: new Map(),       // id of a removed node, to the last list it was told
      nextAnswer: null});      // [code, body], in place of obeying the next order
  }
  start() {
    this.members = this.cluster.nodes.map(({id, port}) => ({id, peer: `127.0.0.1:${id + 7100}`, api: `127.0.0.1:${port}`, role: 'voter', counts: true}));
    if (!this.founded) for (const node of this.cluster.nodes) node.last = node.commit = 0;
  }
  seat(id) { return this.members.find((seat) => seat.id === id); }
  ids(...roles) { return this.members.filter((seat) => roles.includes(seat.role)).map((seat) => seat.id); }
  enough(nodes) {
    return [this.ids('voter', 'leaving'), this.ids('voter', 'coming')].every((ids) => nodes.filter((node) => ids.includes(node.id)).length > ids.length / 2);
  }
  knownTo(node) {
    const {index, change, wanted, members} = this;
    return this.frozen.get(node.id) ?? structuredClone({index, change, wanted, members});
  }
  status(node) {
    const {cluster, level} = this;
    const known = this.knownTo(node);
    const behind = (peer) => node.role === 'leader' && cluster.reach(node, peer) ? Math.max(0, node.commit - peer.last) : null;
    return {...known, cluster: cluster.name, cluster_id: level === 2 ? '375e1d1a0ecf4aa5' : null, level, committed: true,
      changing: ['learning', 'joint'].includes(known.change), waits_for: this.founded ? null : 'no cluster is founded; say <b>bootstrap</b>',
      members: known.members.map((seat) => ({...seat, behind: behind(cluster.node(seat.id))}))};
  }

  drop(ids) {
    for (const node of ids.map((id) => this.cluster.node(id))) {
      this.frozen.set(node.id, this.knownTo(node));
      if (node.role === 'leader') node.become('follower', null, 'removed');
    }
    this.members = this.members.filter((seat) => !ids.includes(seat.id));
  }
  advance() {
    if (this.change === 'learning') {
      for (const id of this.ids('voter')) if (!this.wanted.includes(id)) this.seat(id).role = 'leaving';
      for (const id of this.ids('learner')) if (this.wanted.includes(id)) this.seat(id).role = 'coming';
      Object.assign(this, {change: 'joint', wanted: []});
    } else {
      this.drop(this.ids('leaving'));
      for (const id of this.ids('coming')) this.seat(id).role = 'voter';
      this.change = 'done';
    }
    this.index++;
  }

  obeys(node, url, body, reply) {
    const call = url.pathname.split('/').at(-1);
    if (!['bootstrap', 'upgrade', 'members'].includes(call)) return false;
    const passesOn = call === 'members' && url.searchParams.has('forward');
    if (call !== 'bootstrap' && node.role !== 'leader' && !passesOn) reply(307, {outcome: 'elsewhere'});
    else if (this.nextAnswer) reply(...this.nextAnswer);
    else if (call === 'members') reply(...this.begin(JSON.parse(body)));
    else {
      Object.assign(this, {founded: true, level: 2});
      reply(202, call === 'upgrade' ? {outcome: 'begun', index: ++this.index} : {outcome: 'started'});
    }
    this.nextAnswer = null;
    return true;
  }
  begin({add = [], remove = [], promote = [], address = [], learner, even, cancel}) {
    const refused = (reason) => [409, {outcome: 'refused', reason}];
    if (add.some(({id}) => !this.cluster.node(id))) return refused('the made-up cluster has no spare node of that id');
    const before = this.ids('voter');
    const after = [...before, ...promote, ...(learner ? [] : add.map(({id}) => id))].filter((id) => !remove.includes(id));
    if (after.length % 2 === 0 && after.length !== before.length && !even) return refused(`that leaves ${after.length} voters`);
    this.drop(this.ids('learner').filter((id) => (cancel ? this.wanted : remove).includes(id)));
    for (const place of add) { this.frozen.delete(place.id); this.members.push({...place, role: 'learner', counts: true}); }
    for (const place of address) Object.assign(this.seat(place.id), place);
    this.wanted = after.join() === before.join() ? [] : after;
    this.change = cancel ? 'taken_back' : this.wanted.length > 0 ? 'learning' : 'done';
    const join = add.map(({id}) => {
      const key = crypto.randomBytes(32).toString('hex');
      return {id, key, command: `lockstepd --id ${id} --join ${this.members[0].api} --join_key ${key} --data <FOLDER>`};
    });
    return [202, {outcome: 'begun', index: ++this.index, join}];
  }
}
module.exports = {Roster};
