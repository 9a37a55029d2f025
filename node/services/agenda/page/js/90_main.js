// Signing in, the bar at the top, and the keys.
function showDoor() {
  localStorage.removeItem('token');
  Object.assign(state, {token: null, events: [], number: null});
  hangUp();
  cutOff('stream', false);
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
  $('#view').replaceChildren();
  $('#app').hidden = true;
  $('#door').hidden = false;
  $('#door').who.focus();
}

async function enter() {
  state.me = await call('GET', '/me');
  await readNames();
  $('#door').hidden = true;
  $('#app').hidden = false;
  $('#open-settings').textContent = state.me.title;
  go(state.view);
  listen();
  if (kept('draft')) showEditor(kept('draft'));
}

$('#door').onsubmit = guarded(async ({target, submitter: pressed}) => {
  const account = {name: target.who.value.trim(), password: target.password.value};
  if (pressed?.id === 'sign-up') await call('POST', '/users', {...account, title: account.name, zone: ownZone});
  localStorage.setItem('token', state.token = (await call('POST', '/sessions', account)).token);
  target.password.value = '';
  await enter();
});

const actions = {
  '#new': () => newEvent(), '#today': () => go(state.view, dayOf(new Date())), '#before': () => turn(-1), '#after': () => turn(1),
  '#open-finder': openFinder, '#open-groups': openGroups, '#open-notices': openNotices,
  '#open-settings': async () => { state.me = await call('GET', '/me'); openSettings(); },
  '#close-panel': () => $('#panel').close(), '.language': switchLanguage,
};
for (const [selector, action] of Object.entries(actions)) $(selector).onclick = guarded(action);
for (const one of $('#views').children) one.onclick = () => go(one.dataset.view);

const shortcuts = {n: '#new', t: '#today', PageUp: '#before', PageDown: '#after', m: '[data-view=month]', w: '[data-view=week]', d: '[data-view=day]', l: '[data-view=list]'};
document.onkeydown = (key) => {
  if ($('#app').hidden || $('dialog[open]') || key.ctrlKey || key.metaKey || key.altKey || !shortcuts[key.key]) return;
  key.preventDefault();
  $(shortcuts[key.key]).click();
};
window.onoffline = () => state.token && cutOff('stream', true);
// Others may have added people and rooms meanwhile.
window.onfocus = () => state.token && state.me && readNames().catch((error) => toast(error.message));

translate();
$('#zones').append(...Intl.supportedValuesOf('timeZone').map((zone) => new Option('', zone)));
call('GET', '/health').then(({sign_up: isOpen}) => { $('#sign-up').hidden = !(state.signUp = isOpen); });
if (state.token) guarded(enter)(); else showDoor();
