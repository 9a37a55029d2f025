// Invitations, notices, groups and the finder, each in the one panel.
function showPanel(title, ...children) {
  $('#panel-title').textContent = title;
  $('#panel-body').replaceChildren(...children.flat().filter(Boolean));
  $('#panel .error').textContent = '';
  if (!$('#panel').open) $('#panel').showModal();
  if (!$('#panel').contains(document.activeElement)) $('#close-panel').focus();
}
const smallForm = (work, ...children) => make('form', {onsubmit: guarded((submit) => work(submit.target.elements))}, ...children);
const submitter = (key) => row(make('button', {}, t(key)));

async function readNames() {
  const [{users}, {rooms}, {groups}] = await Promise.all(['/users', '/rooms', '/groups'].map((path) => call('GET', path)));
  Object.assign(state, {people: users, rooms, groups});
}

async function openEvent(id, instance) {
  const event = await getEvent(id, instance?.day);
  if (event.room && !state.rooms.some((room) => room.name === event.room)) await readNames();
  if (event.organizer === state.me.name) return editEvent(event, event.day);
  const own = event.guests.find((guest) => guest.person === state.me.name);
  // An instance has instants, which are shown in the browser's zone; the event has its own wall times.
  const [times, zone] = instance?.start ? [instance, ownZone] : [event, event.zone];
  const when = new Intl.DateTimeFormat(locale(), {dateStyle: 'full', timeStyle: isAllDay(times) ? undefined : 'short'})
    .formatRange(dateOf(times.start), dateOf(isAllDay(times) ? shifted(times.end, -oneDay) : times.end));
  const act = (method, path, body) => guarded(async () => {
    // A notification opens the whole series, and a guest of one occurrence has nothing to choose.
    const isSeries = event.rule || event.added.length > 0 || event.changed.length > 1;
    const scope = await askScope(body ? 'answerWhich' : 'deleteWhich', isSeries && event.day);
    try {
      tellSaved(await call(method, path + scope, body));
    } catch (error) {
      if (error.why === 'outdated') await openEvent(id, instance?.day && {day: instance.day});
      throw error;
    }
    $('#panel').close();
    refresh();
  });
  return showPanel(event.title || t('untitled'),
    [when + (zone === ownZone || isAllDay(times) ? '' : ` (${zone})`), event.rule && `${t('repeats')}: ${t(repetitionOf(event).repeats)}`,
      t('organizer', titleOf(event.organizer)), event.room && `${t('room')}: ${titleOf(event.room)}`, event.location, event.description]
      .filter(Boolean).map((text) => make('p', {className: 'text'}, text)),
    make('ul', {className: 'plain'}, answerLines(event.guests)),
    row(event.cancelled ? t('isCancelled') : ['accepted', 'tentative', 'declined'].map((answer) => button(t(`say_${answer}`), act('POST', `${eventPath(id)}/answer`, {answer, sequence: event.sequence}), {ariaPressed: own.answer === answer})),
      button(t('takeOff'), act('DELETE', eventPath(id)))));
}

const noticeText = (one) => t(`news_${one.news}`, titleOf(one.by), one.group ? groupTitle(one.group) : (one.title || t('untitled')), one.answer && t(one.answer));
function showUnread() { $('#unread').textContent = kept('notices')?.unread || ''; }
async function announce(notices) {
  if (notices.some((one) => one.group || !state.people.some((person) => person.name === one.by))) await readNames();
  toast(noticeText(notices.at(-1)));
}
// Tabs of one browser share what is kept, so each notice is added by the first that hears it.
function heard({number, missed, notices}) {
  const known = kept('notices') ?? {number: 0, unread: 0, all: []};
  const fresh = [...(missed && known.number !== number && known.number > 0 ? [{news: 'missed'}] : []), ...notices.filter((one) => one.number > known.number)];
  if (missed || number > known.number) keep('notices', {number, unread: known.unread + fresh.length, all: [...known.all, ...fresh].slice(-100)});
  if (fresh.length > 0) announce(fresh).catch((error) => toast(error.message));
  showUnread();
  if (number !== state.number) refresh();
}
function openNotices() {
  const known = kept('notices');
  if (known) keep('notices', {...known, unread: 0});
  showUnread();
  const line = (one) => make('li', {}, one.news === 'missed' || one.news === 'cancelled' ? noticeText(one)
    : button(noticeText(one), guarded(() => (one.group ? openGroups() : openEvent(one.event)))));
  showPanel(t('notices'), known?.all.length ? make('ul', {className: 'plain'}, known.all.map(line).reverse()) : t('nothing'));
}

const ownSeat = (group) => group.members.find((one) => one.person === state.me.name);
function groupPart(group) {
  const change = async (method, path, body) => { await call(method, `/groups/${group.name}/${path}`, body); await openGroups(); };
  const act = (key, ...wish) => button(t(key), guarded(() => change(...wish)));
  const dissolve = async () => { await call('DELETE', `/groups/${group.name}`); await openGroups(); };
  const leads = ownSeat(group).role === 'leader' && ownSeat(group).joined;
  const memberLine = ({person, role, joined}) => make('li', {className: 'row'}, `${titleOf(person)} (${t(joined ? role : 'asked')})`,
    person === state.me.name ? [!joined && act('join', 'PUT', `members/${person}`), act('leave', 'DELETE', `members/${person}`)]
      : leads && [role !== 'leader' && act('promote', 'PUT', `members/${person}`, {role: 'leader'}), act('takeOut', 'DELETE', `members/${person}`)]);
  return make('section', {className: 'plain', dataset: {group: group.name}}, make('h3', {}, group.title), group.hierarchy && make('small', {}, t('hierarchy')),
    make('ul', {className: 'plain'}, group.members.map(memberLine), group.groups.map((name) => make('li', {className: 'row'}, `↳ ${group.titles[name]}`, leads && act('takeOut', 'DELETE', `groups/${name}`)))),
    leads && make('div', {className: 'pair'},
      smallForm((said) => change('PUT', `members/${encodeURIComponent(said.who.value.trim())}`), withNames(field('person', {name: 'who', required: true})), submitter('invite')),
      smallForm((said) => change('PUT', `groups/${encodeURIComponent(groupNamed(said.inner.value.trim().toLowerCase()))}`), field('innerGroup', {name: 'inner', required: true}), submitter('include'))),
    leads && row(button(t('deleteGroup'), guarded(() => confirm(t('sureDelete')) && dissolve()))));
}
function withNames(label) {
  $('input', label).setAttribute('list', 'names');
  return label;
}
// "Sala Álamo" is known as sala-alamo, and the letters of other scripts by their numbers.
const nameFor = (title) => title.trim().normalize('NFD').replace(/\p{M}/gu, '').toLowerCase().replace(/(?![a-z])\p{L}/gu, (letter) => letter.codePointAt(0).toString(36))
  .replace(/[^a-z0-9]+/g, '-').replace(/^(?![a-z])/, 'n').slice(0, 40);
const groupNamed = (text) => state.groups.find((one) => one.title.toLowerCase() === text)?.name ?? text;
async function openGroups() {
  await readNames();
  const create = async (said) => {
    await call('POST', '/groups', {name: nameFor(said.heading.value), title: said.heading.value, hierarchy: said.ranks.checked});
    await openGroups();
  };
  showPanel(t('groups'), state.groups.map(groupPart), smallForm(create, make('h3', {}, t('newGroup')), field('userName', {name: 'heading', required: true}),
    make('label', {className: 'check'}, make('input', {type: 'checkbox', name: 'ranks'}), t('hierarchy')), submitter('create')));
}

// The first half hours, from 8 to 18 on a week's days, at which all are free for so long.
function freeStarts(free, day, minutes) {
  const starts = Array.from({length: 7 * 48}, (_, place) => shifted(`${day}T00:00`, place * 30 * oneMinute));
  return starts.filter((start) => {
    const [from, to] = [dateOf(start), dateOf(shifted(start, minutes * oneMinute))];
    return from > new Date() && from.getHours() >= 8 && to <= dateOf(`${start.slice(0, 10)}T18:00`) &&
      free.some((span) => new Date(span.start) <= from && to <= new Date(span.end));
  }).slice(0, 12);
}
function openFinder() {
  const found = make('div', {className: 'plain'});
  const find = async (said) => {
    const [day, minutes, room] = [said.day.value, Number(said.minutes.value), said.room.value];
    const names = [state.me.name, ...namesIn(said.people.value), room].filter(Boolean);
    const {busy, free} = await call('GET', `/busy?of=${encodeURIComponent(names)}&from=${dateOf(day).toISOString()}&to=${dateOf(shifted(day, 7 * oneDay)).toISOString()}`);
    const share = (moment) => Math.min(100, Math.max(0, (new Date(moment) - dateOf(`${day}T08:00`)) / (6 * oneMinute)));
    const bar = (spans) => make('div', {className: 'bar'}, spans.map((span) => make('i', {style: `left:${share(span.start)}%;right:${100 - share(span.end)}%`})));
    const starts = freeStarts(free, day, minutes);
    found.replaceChildren(make('h3', {}, t('busyOn', said.day.valueAsDate.toLocaleDateString(locale(), {timeZone: 'UTC'}))),
      ...Object.entries(busy).map(([name, spans]) => make('div', {}, make('small', {}, titleOf(name)), bar(spans))), make('h3', {}, t('freeTimes')),
      row(starts.length > 0 ? starts.map((start) => button(dayAndTime(dateOf(start)), () => newEvent({start, minutes, room, people: said.people.value}), {className: 'slot'})) : t('nothing')));
  };
  showPanel(t('findTime'), smallForm(find, withNames(field('people', {name: 'people'})), make('div', {className: 'pair'},
    field('day', {name: 'day', type: 'date', value: state.day, required: true}), field('minutes', {name: 'minutes', type: 'number', min: 5, max: 600, value: 60, required: true}),
    make('label', {}, make('span', {}, t('room')), make('select', {name: 'room'}, new Option(t('none'), ''), state.rooms.map((one) => new Option(one.title, one.name))))), submitter('find')), found);
}
