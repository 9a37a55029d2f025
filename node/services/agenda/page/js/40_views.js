// Month, week, day and list, in the browser's own time zone.
function firstOfWeek(day) {
  const place = new Intl.Locale(locale());
  const first = (place.getWeekInfo?.() ?? place.weekInfo)?.firstDay ?? 1;
  return shifted(day, -((dateOf(day).getDay() - first + 7) % 7) * oneDay);
}
function shownDays() {
  const [first, count] = {month: [firstOfWeek(`${state.day.slice(0, 8)}01`), 42], week: [firstOfWeek(state.day), 7], day: [state.day, 1], list: [state.day, 30]}[state.view];
  return Array.from({length: count}, (_, place) => shifted(first, place * oneDay));
}
const isAllDay = (one) => one.start.length === 10;
function eventsOn(day) {
  const [begin, end] = [dateOf(day), dateOf(shifted(day, oneDay))];
  return state.events.filter((one) => one.from < end && (one.to > begin || one.from >= begin));
}

let loads = 0;
let loading = null;
async function load() {
  loading?.abort();
  loading = new AbortController();
  const [own, days] = [++loads, shownDays()];
  // A day more on both sides: whole days are of their event's zone.
  const {events, number} = await call('GET', `/events?from=${shifted(days[0], -2 * oneDay)}&to=${shifted(days.at(-1), 3 * oneDay)}`, undefined, loading.signal);
  if (events.some((one) => one.room && !state.rooms.some((room) => room.name === one.room))) await readNames();
  if (own !== loads) return;
  Object.assign(state, {number, events: events.map((one) => ({...one, from: dateOf(one.start), to: dateOf(one.end)}))});
  draw();
}
const refresh = () => load().catch((error) => { if (error.name !== 'AbortError') toast(error.message); });

function go(view, day = state.day) {
  Object.assign(state, {view, day});
  localStorage.setItem('view', view);
  draw(true);
  refresh();
}
function turn(by) {
  const [year, month] = state.day.split('-').map(Number);
  go(state.view, state.view === 'month' ? dayOf(new Date(year, month - 1 + by, 1)) : shifted(state.day, by * shownDays().length * oneDay));
}

let dragged = null;
function eventButton(one, day, withDetails) {
  const notes = [one.cancelled && t('isCancelled'), one.room && titleOf(one.room), one.answer && t(one.answer), one.conflict && t('conflict'), one.lacks_room && t('lacksRoom')].filter(Boolean).join(', ');
  const title = one.title || t('untitled');
  const when = isAllDay(one) ? t('allDay') : `${clock(one.from)} – ${clock(one.to)}`;
  const isOwn = !one.answer;
  return make('button', {
    className: `event ${one.cancelled ? 'cancelled' : one.answer ?? ''} ${one.conflict || one.lacks_room ? 'trouble' : ''}`,
    title: [title, when, notes].filter(Boolean).join(', '),
    draggable: isOwn,
    dataset: {key: `${one.id} ${one.day ?? ''}`},
    onclick: guarded(() => openEvent(one.id, one)),
    ondragstart: (drag) => { dragged = {one, day, grip: drag.offsetY}; drag.dataTransfer.setData('text/plain', title); },
    onkeydown: (key) => {
      const step = state.view === 'month' ? 7 * oneDay : isAllDay(one) ? 0 : 30 * oneMinute;
      const by = {ArrowLeft: -oneDay, ArrowRight: oneDay, ArrowUp: -step, ArrowDown: step}[key.key];
      if (!isOwn || !key.shiftKey || !by) return;
      key.preventDefault();
      guarded(moveEvent)(one, by);
    },
  }, make('span', {}, (withDetails || !isAllDay(one)) && make('time', {}, `${withDetails ? when : clock(one.from)} `), title, withDetails && notes && make('small', {}, ` ${notes}`)));
}

// A click on what is free makes an event there, and what is dropped moves there.
function asPlace(element, day, hasHours) {
  const minutesAt = (y) => Math.min(1410, Math.max(0, (y - element.getBoundingClientRect().top) / element.offsetHeight * 1440));
  const at = (minutes) => shifted(`${day}T00:00`, minutes * oneMinute);
  element.onclick = guarded((click) => click.target === element && newEvent({start: at(hasHours ? Math.floor(minutesAt(click.clientY) / 30) * 30 : 540)}));
  element.ondragover = (drag) => drag.preventDefault();
  element.ondrop = guarded((drop) => {
    drop.preventDefault();
    if (!dragged) return null;
    const {one, day: from, grip} = dragged;
    dragged = null;
    const keepsTime = !hasHours || isAllDay(one) || dayOf(one.from) !== from;
    return moveEvent(one, keepsTime ? wallMs(day) - wallMs(from) : wallMs(at(Math.round(minutesAt(drop.clientY - grip) / 15) * 15)) - wallMs(wallOf(one.from)));
  });
  return element;
}

function dateButton(day, form) {
  return button(said(dateOf(day), form), () => go('day', day), {
    className: 'date',
    ariaLabel: said(dateOf(day), {dateStyle: 'full'}),
    tabIndex: day === state.day ? 0 : -1,
    dataset: {key: day},
    onkeydown: (key) => {
      const by = {ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7}[key.key];
      if (!by) return;
      key.preventDefault();
      go(state.view, shifted(day, by * oneDay));
      $(`.date[data-key="${state.day}"]`).focus();
    },
  });
}
const nowClass = (day) => (day === dayOf(new Date()) ? 'now' : '');

function monthView(days) {
  const cell = (day) => {
    const events = eventsOn(day);
    const shown = events.slice(0, events.length > 4 ? 3 : 4);
    return asPlace(make('div', {className: `${nowClass(day)} ${day.slice(0, 7) === state.day.slice(0, 7) ? '' : 'outside'}`, dataset: {day}},
      dateButton(day, {day: 'numeric'}), shown.map((one) => eventButton(one, day)),
      shown.length < events.length && button(t('more', events.length - shown.length), () => go('day', day), {className: 'more'})), day, false);
  };
  return make('div', {className: 'month'}, days.slice(0, 7).map((day) => make('small', {}, said(dateOf(day), {weekday: 'short'}))), days.map(cell));
}

// Those that overlap stand side by side.
function dayColumn(day) {
  const minutes = (date) => Math.min(1440, Math.max(0, (wallMs(wallOf(date)) - wallMs(day)) / oneMinute));
  const placed = [];
  let lanes = [];
  for (const one of eventsOn(day).filter((event) => !isAllDay(event))) {
    const top = minutes(one.from);
    if (lanes.every((end) => end <= top)) lanes = [];
    const free = lanes.findIndex((end) => end <= top);
    const lane = free < 0 ? lanes.length : free;
    lanes[lane] = Math.max(minutes(one.to), top + 28);
    placed.push({one, top, height: lanes[lane] - top, lane, lanes});
  }
  return asPlace(make('div', {className: 'column', dataset: {day}}, placed.map(({one, top, height, lane, lanes: all}) => Object.assign(eventButton(one, day, state.view === 'day'),
    {style: `top:${top / 14.4}%;height:${height / 14.4}%;left:${100 * lane / all.length}%;width:${100 / all.length}%`}))), day, true);
}
function daysView(days) {
  const head = (day) => asPlace(make('div', {className: nowClass(day)}, dateButton(day, {weekday: 'short', day: 'numeric'}),
    eventsOn(day).filter(isAllDay).map((one) => eventButton(one, day))), day, false);
  const hours = Array.from({length: 24}, (_, hour) => make('small', {}, said(new Date(2001, 0, 1, hour), {hour: 'numeric'})));
  return make('div', {style: `--days:${days.length}`}, make('div', {className: 'days heads'}, make('div'), days.map(head)),
    make('div', {className: 'days'}, make('div', {className: 'hours'}, hours), days.map(dayColumn)));
}

function listView(days) {
  const parts = days.filter((day) => eventsOn(day).length > 0).flatMap((day) =>
    [make('h3', {}, said(dateOf(day), {dateStyle: 'full'})), ...eventsOn(day).map((one) => eventButton(one, day, true))]);
  return make('div', {className: 'agenda'}, parts.length > 0 ? parts : make('p', {}, t('nothing')));
}

function draw(fromMorning) {
  const [days, view] = [shownDays(), $('#view')];
  const [focus, top] = [view.contains(document.activeElement) && document.activeElement.dataset.key, view.scrollTop];
  $('#period').textContent = state.view === 'month' ? said(dateOf(state.day), {month: 'long', year: 'numeric'})
    : new Intl.DateTimeFormat(locale(), {dateStyle: 'medium'}).formatRange(dateOf(days[0]), dateOf(days.at(-1)));
  for (const one of $('#views').children) one.ariaPressed = one.dataset.view === state.view;
  view.replaceChildren({month: monthView, list: listView, week: daysView, day: daysView}[state.view](days));
  view.scrollTop = fromMorning ? ($('.hours', view)?.offsetHeight ?? 0) * 7 / 24 : top;
  if (focus) $(`[data-key="${CSS.escape(focus)}"]`, view)?.focus();
}
