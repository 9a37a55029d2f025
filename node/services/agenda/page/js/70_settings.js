// One's own account, and calendars as files.

// In parts that a server takes, each with the file's zones and whole series.
function partsOf(text) {
  if (text.length <= 200000) return [text];
  // Each calendar of a file has its own X-WR-TIMEZONE.
  const [before, first, ...others] = `\n${text}`.split(/^(?=BEGIN:VCALENDAR)/im);
  if (others.length > 0) return [before.slice(1) + first, ...others].flatMap(partsOf);
  const events = /^BEGIN:VEVENT[^]*?^END:VEVENT\r?\n/gim;
  const series = new Map();
  for (const event of text.match(events) ?? []) {
    const uid = /^UID[:;].*/im.exec(event.replace(/\r?\n[ \t]/g, ''))?.[0] ?? event;
    series.set(uid, (series.get(uid) ?? '') + event);
  }
  const parts = [''];
  for (const one of series.values()) parts.push((parts.at(-1).length > 200000 ? '' : parts.pop()) + one);
  const frame = text.replace(events, '');
  return parts.map((part) => frame.replace(/^END:VCALENDAR/im, (end) => part + end));
}
// Exporters fold lines within a character, and older ones write the code page of Windows.
function textOf(bytes) {
  const wide = {255: 'utf-16le', 254: 'utf-16be'}[bytes[0]];
  if (wide) return new TextDecoder(wide).decode(bytes);
  const folds = (at) => bytes[at] === 10 && (bytes[at + 1] === 32 || bytes[at + 1] === 9);
  const unfolded = bytes.filter((byte, at) => !(folds(at) || folds(at - 1) || (byte === 13 && folds(at + 1))));
  const text = new TextDecoder().decode(unfolded);
  const isUtf8 = !text.includes('\ufffd') || /[^\0-\x7f\ufffd]/.test(text);
  return isUtf8 ? text : new TextDecoder('windows-1252').decode(unfolded);
}
async function importFile(file, result) {
  const text = textOf(new Uint8Array(await file.arrayBuffer()));
  let count = 0;
  const refusals = new Set();
  for (const part of partsOf(text)) {
    const {imported, refused} = await call('POST', '/import', part);
    count += imported;
    for (const one of refused) refusals.add(one.uid ? `${one.uid}: ${one.reason}` : one.reason);
    result.textContent = [t('imported', count, refusals.size), ...refusals].join('\n');
  }
}
async function exportFile() {
  const href = URL.createObjectURL(new Blob([await call('GET', '/export')], {type: 'text/calendar'}));
  make('a', {href, download: `${state.me.name}.ics`}).click();
  setTimeout(() => URL.revokeObjectURL(href), oneMinute);
}

function switchLanguage() {
  localStorage.setItem('language', language = language === 'es' ? 'en' : 'es');
  translate();
  if (!state.token) return;
  draw();
  openSettings();
}

function openSettings() {
  const change = async (wish, method = 'PATCH', path = '/me') => {
    await call(method, path, wish);
    state.me = await call('GET', '/me');
    $('#open-settings').textContent = state.me.title;
    openSettings();
  };
  const addRoom = async (said) => {
    await call('POST', '/rooms', {name: nameFor(said.room.value), title: said.room.value});
    await readNames();
    $('#panel').close();
    toast(t('saved'));
  };
  const signOut = async () => { await call('DELETE', '/sessions'); keep('notices', {...kept('notices'), all: [], unread: 0}); showDoor(); };
  const address = (key, path) => field(key, {readOnly: true, value: location.origin + path, onfocus: ({target}) => target.select()});
  const {name, addresses, used, quota} = state.me;
  const share = (used.bytes / quota.bytes).toLocaleString(locale(), {style: 'percent'});
  const result = make('p', {className: 'text', role: 'status'});
  showPanel(t('settings'), row(button(t('otherLanguage'), switchLanguage), button(t('exportAll'), guarded(exportFile)), button(t('signOut'), guarded(signOut))),
    field('importFile', {type: 'file', accept: '.ics,text/calendar', onchange: guarded(({target}) => target.files[0] && importFile(target.files[0], result))}), result,
    address('caldav', state.me.caldav), address('subscription', state.me.subscription), row(button(t('newSubscription'), guarded(() => change({new_subscription: true})))),
    smallForm((said) => change({title: said.heading.value, zone: said.zone.value}), make('div', {className: 'pair'},
      field('shownName', {name: 'heading', value: state.me.title}), field('zone', {name: 'zone', value: state.me.zone})), submitter('save')),
    smallForm((said) => change({addresses: namesIn(said.addresses.value)}, 'PUT', `/users/${name}/addresses`),
      field('addresses', {name: 'addresses', value: addresses.join(', '), disabled: !state.signUp}), state.signUp && submitter('save')),
    smallForm((said) => change({old_password: said.old.value, password: said.next.value}), make('div', {className: 'pair'},
      field('oldPassword', {name: 'old', type: 'password', autocomplete: 'current-password', required: true}),
      field('newPassword', {name: 'next', type: 'password', autocomplete: 'new-password', minLength: 8, required: true})), submitter('save')),
    state.signUp && smallForm(addRoom, field('newRoom', {name: 'room', required: true}), submitter('create')),
    make('small', {}, t('usage', used.events, quota.events, share)), make('small', {}, t('keys')));
}
