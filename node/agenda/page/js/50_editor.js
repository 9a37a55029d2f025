// Making, changing and moving one's own events. What is typed is kept in the browser until it is saved.
const editor = $('#editor');
const form = $('form', editor);
const presets = {never: '', daily: 'FREQ=DAILY', weekdays: 'FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR', weekly: 'FREQ=WEEKLY',
  fortnightly: 'FREQ=WEEKLY;INTERVAL=2', monthly: 'FREQ=MONTHLY', yearly: 'FREQ=YEARLY'};
// `name` of a new event, or `event` as the server had it, with the `day` of the instance that was opened.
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

function instanceOf(event, day) {
  const by = wallMs(day) - wallMs(event.start.slice(0, 10));
  const {title, description, location} = event;
  return {title, description, location, day, start: shifted(event.start, by), end: shifted(event.end, by), ...event.changed.find((one) => one.day === day)};
}
const withInstance = (event, instance) => ({changed: [...event.changed.filter((one) => one.day !== instance.day), instance]});

function tellSaved({busy}) {
  toast(busy?.length ? t('busyThen', busy.map((span) => dayAndTime(new Date(span.start))).join('; ')) : t('saved'));
}
async function moveEvent(one, by) {
  if (by === 0) return;
  const event = await call('GET', eventPath(one.id));
  const from = one.day ? instanceOf(event, one.day) : event;
  const time = {start: shifted(from.start, by), end: shifted(from.end, by)};
  tellSaved(await call('PATCH', eventPath(one.id), {edition: event.edition, ...(one.day ? withInstance(event, {...from, ...time}) : time)}));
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
  for (const part of form.querySelectorAll('.series')) part.hidden = form.only.checked;
  $('#rule').hidden ||= form.repeats.value !== 'custom';
  $('#until').hidden = ['never', 'custom'].includes(form.repeats.value);
  form.until.min = form.only.checked || $('#until').hidden ? '' : form.start.value.slice(0, 10);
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
  $('#scope').hidden = !draft.day;
  $('#delete').hidden = !event;
  $('.error', editor).textContent = event?.lacks_room.length ? t('lacksRoomOn', event.lacks_room.join(', ')) : '';
  form.room.replaceChildren(new Option(t('none'), ''), ...state.rooms.map((one) => new Option(one.title, one.name)));
  form.repeats.replaceChildren(...[...Object.keys(presets), 'custom'].map((key) => new Option(t(key), key)));
  const groups = [...new Set([...state.groups.filter((group) => ownSeat(group).joined).map((one) => one.name), ...values.groups])];
  $('#invited-groups').replaceChildren(...(groups.length > 0 ? [make('legend', {}, t('inviteGroups'))] : []), ...groups.map((name) =>
    make('label', {className: 'check'}, make('input', {type: 'checkbox', value: name, checked: values.groups.includes(name)}), state.groups.find((one) => one.name === name)?.title ?? name)));
  $('#answers').replaceChildren(...answerLines(event?.guests ?? []));
  type(values);
  arrange();
  editor.showModal();
  form.heading.focus();
}
const answerLines = (guests) => guests.map((guest) => make('li', {}, `${titleOf(guest.person)}: ${t(guest.answer)}`));

function newEvent({start = `${state.day}T09:00`, minutes = 60, people = '', room = ''} = {}) {
  const name = [...crypto.getRandomValues(new Uint8Array(10))].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  showEditor({name, typed: {...typedOf({title: '', location: '', description: '', start, end: shifted(start, minutes * oneMinute)}),
    only: false, free: false, zone: ownZone, room, repeats: 'never', until: '', rule: '', people, groups: []}});
}
function editEvent(event, day) {
  showEditor({event, day, typed: {...typedOf(day ? instanceOf(event, day) : event), only: Boolean(day), free: event.free, zone: event.zone, room: event.room,
    ...repetitionOf(event), rule: event.rule,
    people: event.guests.filter((guest) => !guest.group).map((guest) => guest.person).join(', '), groups: event.groups}});
}

function wishOf(values) {
  const own = {title: values.heading, location: values.location, description: values.description, start: values.start,
    end: values.allDay ? shifted(values.end, oneDay) : values.end};
  if (values.only) return withInstance(draft.event, {day: draft.day, ...own});
  const until = values.until && values.repeats !== 'never' ? `;UNTIL=${values.until.replaceAll('-', '')}` : '';
  return {...own, free: values.free, zone: values.zone, room: values.room, people: namesIn(values.people), groups: values.groups,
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

// Between an instance and its series goes what was typed, and not what they differ in.
function changeScope() {
  const sides = [typedOf(draft.event), typedOf(instanceOf(draft.event, draft.day))];
  const [from, to] = form.only.checked ? sides : sides.reverse();
  const now = typed();
  for (const name of ['heading', 'location', 'description']) if (now[name] !== from[name]) to[name] = now[name];
  if (now.allDay === from.allDay) for (const name of ['start', 'end']) to[name] = shifted(to[name], wallMs(now[name]) - wallMs(from[name]) || 0);
  type(to);
}

form.oninput = ({target}) => {
  const before = draft.typed;
  if (target === form.only) changeScope();
  if (target === form.allDay) {
    const edge = (wall, time) => wall && wall.slice(0, 10) + (form.allDay.checked ? '' : time);
    type({allDay: form.allDay.checked, start: edge(before.start, 'T09:00'), end: edge(before.end, 'T10:00')});
  }
  if (target === form.start && Number.isFinite(wallMs(form.start.value) + draft.length)) form.end.value = shifted(form.start.value, draft.length);
  if (target === form.repeats && form.repeats.value === 'custom') form.rule.value ||= presets[before.repeats];
  draft.isTouched ||= target !== form.only;
  arrange();
  keep('draft', draft);
};
form.onsubmit = guarded(() => {
  const [wish, {event, name}] = [wishOf(typed()), draft];
  keep('draft', draft);
  return whileSaving(async (signal) => tellSaved(await (event ? call('PATCH', eventPath(event.id), {...wish, edition: event.edition}, signal)
    : call('POST', '/events', {...wish, name}, signal))));
});
$('#delete').onclick = guarded(() => {
  const {event, day} = draft;
  return confirm(t('sureDelete')) && whileSaving((signal) => (form.only.checked
    ? call('PATCH', eventPath(event.id), {excluded: [...event.excluded, day], edition: event.edition}, signal)
    : call('DELETE', eventPath(event.id), undefined, signal).catch((error) => { if (error.why !== 'no_event') throw error; })));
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
