// Making, changing and moving one's own events. What is typed is kept in the browser until it is saved.
const editor = $('#editor');
const form = $('form', editor);
const presets = {never: '', daily: 'FREQ=DAILY', weekdays: 'FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR', weekly: 'FREQ=WEEKLY',
  fortnightly: 'FREQ=WEEKLY;INTERVAL=2', monthly: 'FREQ=MONTHLY', yearly: 'FREQ=YEARLY'};
// `name` of a new event, or `event` as the server had it, with the `day` of the instance that was opened
// and the `original` values of the form.
let draft = null;
let saving = null;

// A rule as it is chosen in the editor, where its end is that of a day.
function repetitionOf({rule, zone}) {
  const [part = '', year, month, day, time] = /;UNTIL=(\d{4})(\d\d)(\d\d)(T\d{6}Z)?/.exec(rule) ?? [];
  const repeats = Object.keys(presets).find((key) => presets[key] === rule.replace(part, ''));
  let until = part && `${year}-${month}-${day}`;
  if (time && [ownZone, 'UTC', ...Intl.supportedValuesOf('timeZone')].includes(zone)) {
    const wall = new Date(until + time.replace(/(\d\d)(?=\d)/g, '$1:')).toLocaleString('sv', {timeZone: zone});
    until = wall.endsWith('23:59:59') && wall.slice(0, 10);
  } else if (time) until = '';
  return repeats && (until || !part) ? {repeats, until} : {repeats: 'custom', until: ''};
}

// Asks which part of a series is meant, and returns the query that selects it. Cancelling aborts the caller.
async function askScope(question, day, allowsOne = true) {
  if (!day) return '';
  const dialog = $('#scope');
  $('#scope-title').textContent = t(question);
  $('[value=this]', dialog).hidden = !allowsOne;
  dialog.returnValue = '';
  dialog.showModal();
  await new Promise((resolve) => { dialog.onclose = resolve; });
  if (!dialog.returnValue) throw new DOMException('cancelled', 'AbortError');
  return `?day=${day}&scope=${dialog.returnValue}`;
}

function tellSaved({busy}) {
  toast(busy?.length ? t('busyThen', busy.map((span) => dayAndTime(new Date(span.start))).join('; ')) : t('saved'));
}
async function moveEvent(one, by) {
  if (by === 0) return;
  const event = await getEvent(one.id, one.day);
  const scope = await askScope('changeWhich', one.day);
  tellSaved(await call('PATCH', eventPath(one.id) + scope, {edition: event.edition, start: shifted(event.start, by), end: shifted(event.end, by)}));
  await load();
}

// People name the last day of an event of whole days, and the server the first behind it.
function typedOf(event) {
  const allDay = event.start.length === 10;
  return {heading: event.title, location: event.location, description: event.description, allDay,
    start: event.start.slice(0, 16), end: allDay ? shifted(event.end, -oneDay) : event.end.slice(0, 16)};
}
function typed() {
  const values = {groups: [...form.querySelectorAll('#invited-groups :checked')].map((box) => box.value)};
  for (const input of form.elements) if (input.name) values[input.name] = input.type === 'checkbox' ? input.checked : input.value;
  return values;
}
function type(values) {
  for (const name of ['start', 'end']) form[name].type = values.allDay ? 'date' : 'datetime-local';
  for (const [name, value] of Object.entries(values)) if (form[name]) form[name][form[name].type === 'checkbox' ? 'checked' : 'value'] = value;
}
function arrange() {
  $('#rule').hidden = form.repeats.value !== 'custom';
  $('#until').hidden = ['never', 'custom'].includes(form.repeats.value);
  form.until.min = draft.day || $('#until').hidden ? '' : form.start.value.slice(0, 10);
  draft.typed = typed();
  // A date is none at times while it is typed.
  const length = wallMs(form.end.value) - wallMs(form.start.value);
  if (Number.isFinite(length)) draft.length = length;
}

function showEditor(given) {
  draft = given;
  const {event, typed: values} = draft;
  $('#panel').close();
  $('#editor-title').textContent = t(event ? 'editEvent' : 'newEvent');
  $('#cancelled').hidden = !event?.cancelled;
  $('#delete').hidden = !event;
  $('.error', editor).textContent = event?.lacks_room.length ? t('lacksRoomOn', event.lacks_room.join(', ')) : '';
  form.room.replaceChildren(new Option(t('none'), ''), ...state.rooms.map((one) => new Option(one.title, one.name)));
  form.repeats.replaceChildren(...[...Object.keys(presets), 'custom'].map((key) => new Option(t(key), key)));
  const groups = [...new Set([...state.groups.filter((group) => ownSeat(group).joined).map((one) => one.name), ...values.groups])];
  $('#invited-groups').replaceChildren(...(groups.length > 0 ? [make('legend', {}, t('inviteGroups'))] : []), ...groups.map((name) =>
    make('label', {className: 'check'}, make('input', {type: 'checkbox', value: name, checked: values.groups.includes(name)}), groupTitle(name))));
  $('#answers').replaceChildren(...answerLines(event?.guests ?? []));
  type(values);
  arrange();
  draft.original ??= draft.isTouched ? {} : wishOf(draft.typed);
  editor.showModal();
  form.heading.focus();
}
const answerLines = (guests) => guests.map((guest) => make('li', {}, `${titleOf(guest.person)}: ${t(guest.answer)}`));

function newEvent({start = `${state.day}T09:00`, minutes = 60, people = '', room = ''} = {}) {
  const name = [...crypto.getRandomValues(new Uint8Array(10))].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  showEditor({name, typed: {...typedOf({title: '', location: '', description: '', start, end: shifted(start, minutes * oneMinute)}),
    cancelled: false, free: false, zone: ownZone, room, repeats: 'never', until: '', rule: '', people, groups: []}});
}
function editEvent(event, day) {
  showEditor({event, day, typed: {...typedOf(event), cancelled: event.cancelled, free: event.free, zone: event.zone, room: event.room,
    ...repetitionOf(event), rule: event.rule,
    people: event.guests.filter((guest) => !guest.group).map((guest) => guest.person).join(', '), groups: event.groups}});
}

function wishOf(values) {
  const own = {title: values.heading, location: values.location, description: values.description, start: values.start,
    end: values.allDay ? shifted(values.end, oneDay) : values.end};
  const until = values.until && values.repeats !== 'never' ? `;UNTIL=${values.until.replaceAll('-', '')}` : '';
  return {...own, cancelled: values.cancelled, free: values.free, zone: values.zone, room: values.room, people: namesIn(values.people), groups: values.groups,
    rule: values.repeats === 'custom' ? values.rule : presets[values.repeats] + until};
}
function closeEditor() {
  saving?.abort();
  keep('draft', draft = null);
  editor.close();
}
// Nothing can be typed meanwhile that the answer would take along.
async function whileSaving(work) {
  const inputs = [...form.elements].filter((one) => one.id !== 'discard');
  saving = new AbortController();
  for (const one of inputs) one.disabled = true;
  $('.main', form).textContent = t('saving');
  try {
    await work(saving.signal);
    closeEditor();
    refresh();
  } catch (error) {
    if (error.why === 'outdated') draft.event = await call('GET', eventPath(draft.event?.id ?? `${state.me.name}~${draft.name}`));
    throw error;
  } finally {
    for (const one of inputs) one.disabled = false;
    $('.main', form).textContent = t('save');
    if (editor.open) $('.main', form).focus();
  }
}

form.oninput = ({target}) => {
  const before = draft.typed;
  if (target === form.allDay) {
    const edge = (wall, time) => wall && wall.slice(0, 10) + (form.allDay.checked ? '' : time);
    type({allDay: form.allDay.checked, start: edge(before.start, 'T09:00'), end: edge(before.end, 'T10:00')});
  }
  if (target === form.start && Number.isFinite(wallMs(form.start.value) + draft.length)) form.end.value = shifted(form.start.value, draft.length);
  if (target === form.repeats && form.repeats.value === 'custom') form.rule.value ||= presets[before.repeats];
  draft.isTouched = true;
  arrange();
  keep('draft', draft);
};
form.onsubmit = guarded(async () => {
  const [wish, {event, name, day, original}] = [wishOf(typed()), draft];
  keep('draft', draft);
  if (!event) return whileSaving(async (signal) => tellSaved(await call('POST', '/events', {...wish, name}, signal)));
  // Only edited fields are sent, so that a series does not take over what is special about this occurrence.
  const edits = Object.fromEntries(Object.entries(wish).filter(([key, value]) => name || String(value) !== String(original[key])));
  if (Object.keys(edits).length === 0) return closeEditor();
  if ('start' in edits) edits.end = wish.end;
  const scope = await askScope('changeWhich', day, !['zone', 'rule', 'groups'].some((key) => key in edits));
  return whileSaving(async (signal) => tellSaved(await call('PATCH', eventPath(event.id) + scope, {...edits, edition: event.edition}, signal)));
});
$('#delete').onclick = guarded(async () => {
  const {event, day} = draft;
  const scope = await askScope('deleteWhich', day);
  return (scope || confirm(t('sureDelete'))) && whileSaving((signal) =>
    call('DELETE', eventPath(event.id) + scope, undefined, signal).catch((error) => { if (error.why !== 'no_event') throw error; }));
});
$('#discard').onclick = editor.oncancel = (wish) => {
  wish.preventDefault();
  if (!draft.isTouched || confirm(t('sureDiscard'))) closeEditor();
};
// Names are offered one after another.
function offerNames({target}) {
  const head = target.value.replace(/[^,\s]*$/, '');
  $('#names').replaceChildren(...state.people.map((one) => new Option(one.title, head + one.name)));
}
document.addEventListener('input', (input) => input.target.list?.id === 'names' && offerNames(input));
document.addEventListener('focusin', (focus) => focus.target.list?.id === 'names' && offerNames(focus));
