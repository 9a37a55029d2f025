// What an operator does to the membership (docs/how-to/change_members.md). The nodes judge a change; the page tells what they answer.

const highestId = 1000;
const membersPath = '/v1/admin/members?forward=1';

// What the dialog says and which of its `parts` it has. Where that is only to confirm, Enter does not do so by itself.
const changes = {
  add: {title: () => 'Add voters', go: 'Add', parts: ['places', 'more', 'even'],
    why: 'A new member joins as a learner, and votes when it has caught up.'},
  learner: {title: () => 'Add learners', go: 'Add', parts: ['places', 'more'],
    why: 'A learner gets the log, and does not vote until it is promoted.'},
  replace: {title: (id) => `Replace node ${id}`, go: 'Replace', parts: ['places'],
    why: 'The old member is removed, and may be dead. A voter stays until the new one has caught up.'},
  address: {title: (id) => `New address of node ${id}`, go: 'Change the address', parts: ['places'],
    why: 'For a member that has moved with its data directory. The other members will use the new address.'},
  promote: {title: (id) => `Promote node ${id}`, go: 'Promote', parts: ['others', 'even'],
    why: 'It votes when it has caught up.'},
  remove: {title: (id) => `Remove node ${id}?`, go: 'Remove', parts: ['others', 'even'], confirms: true,
    why: 'The node stops serving clients, and can only return as a new member with an empty data directory. A leader transfers leadership first.'},
  upgrade: {title: () => 'Finish the upgrade?', go: 'Finish the upgrade', parts: [], confirms: true,
    why: 'This cannot be undone: the membership will be stored in the log, and older versions cannot read that log.'},
};
const shardedUpgradeCost = ' Every write will need the group map, which grows to up to five voters. A put takes two round trips.';
let draft = null;              // {kind, id, learner}: what the dialog was last opened for

function openChange(kind, id = null) {
  const roster = rosterNow(Date.now());
  if (!roster && kind !== 'upgrade') return;
  const change = changes[kind];
  const seat = roster?.members.find((one) => one.id === id);
  draft = {kind, id, learner: kind === 'learner' || (kind === 'replace' && promotable(roster).includes(id))};
  say(byId('change-title'), change.title(id));
  say(byId('change-why'), change.why + (kind === 'upgrade' && roster?.sharded ? shardedUpgradeCost : ''));
  say(byId('change-go'), change.go);
  say(byId('change-outcome'), '');
  put(byId('change-go'), 'class', change.confirms ? 'grave' : null);
  for (const part of ['places', 'more', 'others', 'even']) byId('change-' + part).hidden = !change.parts.includes(part);
  byId('even').checked = false;
  byId('change-places').replaceChildren();
  byId('change-others').replaceChildren(...(change.parts.includes('others') ? otherChoices(roster) : []));
  byId('change').showModal();
  if (change.parts.includes('places')) addPlace(kind === 'address' ? seat : null);
  else byId(change.confirms ? 'change-cancel' : 'change-go').focus();
}
// Voters come and go two at a time, or one for another, so that their number stays odd.
function otherChoices(roster) {
  const boxes = (name, ids) => ids.filter((id) => id !== draft.id)
    .map((id) => make('label', {class: 'choice'}, make('input', {type: 'checkbox', name, value: id}), `Also ${name} node ${id}`));
  return [...boxes('remove', draft.kind === 'remove' ? idsOf(roster.members) : []), ...boxes('promote', promotable(roster))];
}
// Fields for the id and the addresses of `seat`, or of a new member.
function addPlace(seat) {
  const field = (word, attributes) => make('label', {}, word, make('input', {required: true, autocomplete: 'off', ...attributes}));
  const address = (word, name) => field(word, {name, value: seat?.[name] ?? '', placeholder: 'HOST:PORT', title: 'HOST:PORT',
    pattern: '\\s*\\S+:\\d+\\s*', autocapitalize: 'off', spellcheck: 'false'});
  const row = make('div', {class: 'place'}, field('Id', {name: 'member', type: 'number', min: 1, max: highestId, value: seat?.id ?? freeId(), readonly: Boolean(seat)}),
    address('Peer address', 'peer'), address('API address', 'api'));
  if (byId('change-places').children.length > 0) {
    row.append(make('button', {type: 'button'}, 'Leave out'));
    row.lastChild.addEventListener('click', () => { row.remove(); byId('change-more').focus(); });
  }
  byId('change-places').append(row);
  row.querySelector('[name=peer]').focus();
}
function placesTyped() {
  return [...byId('change-places').children].map((row) => {
    const [id, peer, api] = [...row.querySelectorAll('input')].map((input) => input.value.trim());
    return {id: Number(id), peer, api};
  });
}
// The one after the highest, or the first gap where that is too high.
function freeId() {
  const taken = [...members.keys(), ...idsOf(placesTyped())];
  let id = Math.max(...taken) % highestId + 1;
  while (taken.includes(id)) id++;
  return id;
}
function changeTyped({kind, id, learner}) {
  const ticked = (name) => [...byId('change-others').querySelectorAll(`[name=${name}]:checked`)].map((box) => Number(box.value));
  const body = {
    [kind === 'address' ? 'address' : 'add']: placesTyped(),
    remove: kind === 'remove' || kind === 'replace' ? [id, ...ticked('remove')] : [],
    promote: [...(kind === 'promote' ? [id] : []), ...ticked('promote')],
    learner, even: byId('even').checked,
  };
  return Object.fromEntries(Object.entries(body).filter(([, value]) => value === true || value.length > 0));
}

// The node of this page where it can pass an order on: the others may take none from this machine (admin.remote).
function messenger(now) {
  if (members.has(home.id) && home.fresh(now) && home.status.leader !== null) return home;
  return leadersNow(now)[0] ?? [home, ...inOrder()].find((m) => m.fresh(now)) ?? home;
}
// Unlike a fault, such an order waits for the log, and may take effect although no answer comes.
orders.roster = async ({member, path, body, begun}) => {
  if (!member) return 'Not done: nobody leads.';
  const unknown = 'It may have begun: look at the members before asking again.';
  let answer;
  let said;
  try {
    answer = await sendOrder(member, path, body, 15000);
    said = answer.ok ? await answer.json() : {reason: await reasonIn(answer) || 'status ' + answer.status};
  } catch { return `Unknown: no answer came from node ${member.id}. ${unknown}`; }
  if (answer.status === 401) throw new Refusal(said.reason);
  if (answer.status === 504) return `Unknown: ${said.reason}. ${unknown}`;
  if (!answer.ok) return `Not done: ${said.reason}.${answer.status === 503 ? ' Try again in a moment.' : ''}`;
  begun();
  showJoins(said.join ?? []);
  for (const one of watched()) one.roster.ask();
  return said.index ? `Begun with entry ${whole(said.index)}.` : 'Begun.';
};
// The button that had the focus may go with the change.
const focusRoster = () => byId('roster').focus({preventScroll: true});

// A refusal leaves the dialog open with what was typed.
async function submitChange() {
  if (busy) return;
  const sent = draft;
  const now = Date.now();
  const call = sent.kind === 'upgrade' ? {member: leadersNow(now)[0], path: '/v1/admin/upgrade'}
    : {member: messenger(now), path: membersPath, body: changeTyped(sent)};
  const begun = () => { if (draft === sent) { byId('change').close(); focusRoster(); } };
  const outcome = make('span');
  byId('change-outcome').replaceChildren(outcome);
  await command('roster', {...call, begun}, outcome);
  say(byId('roster-outcome'), outcome.textContent);
}

// A key is told once only, so its command stays until the reader dismisses it.
function showJoins(joins) {
  const items = joins.map(({id, command: line}) => {
    const code = make('code', {}, String(line));
    const outcome = make('span', {class: 'note', role: 'status'});
    const [copy, dismiss] = ['Copy', 'Dismiss'].map((word) => make('button', {'aria-label': `${word}: the command of node ${id}`}, word));
    const item = make('li', {}, make('p', {}, make('b', {}, `Start node ${id} with this command and an empty data directory.`),
      ` Its key was issued at ${clock(Date.now())} and is shown only once: the key is lost when this page is closed or reloaded.`),
    code, make('div', {class: 'buttons'}, copy, dismiss, outcome));
    copy.addEventListener('click', async () => say(outcome, await copyText(code) ? 'Copied.' : 'It is selected: copy it from here.'));
    dismiss.addEventListener('click', () => { item.remove(); focusRoster(); });
    return item;
  });
  byId('joins').prepend(...items);
  items[0]?.querySelector('button').focus();
}
async function copyText(element) {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // A page that came from another machine without TLS has no navigator.clipboard.
    getSelection().selectAllChildren(element);
    return document.execCommand('copy');
  }
}

function listenToRoster() {
  const give = (path, body) => command('roster', {member: messenger(Date.now()), path, body, begun: focusRoster}, byId('roster-outcome'));
  byId('add-member').addEventListener('click', () => openChange('add'));
  byId('add-learner').addEventListener('click', () => openChange('learner'));
  byId('finish-upgrade').addEventListener('click', () => openChange('upgrade'));
  byId('take-back').addEventListener('click', () => give(membersPath, {cancel: true}));
  byId('bootstrap').addEventListener('click', () => give('/v1/admin/bootstrap'));
  byId('change-more').addEventListener('click', () => addPlace(null));
  byId('change-cancel').addEventListener('click', () => byId('change').close());
  byId('change').addEventListener('submit', (event) => { event.preventDefault(); submitChange(); });
}
