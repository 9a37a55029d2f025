// The line to the server: calls that are made again until they are answered, and the stream of notices.
const state = {token: localStorage.getItem('token'), me: null, signUp: false, view: localStorage.getItem('view') ?? 'month',
  day: dayOf(new Date()), events: [], people: [], rooms: [], groups: []};
// What this browser keeps for the person who is signed in.
const kept = (key) => JSON.parse(localStorage.getItem(`${key}:${state.me.name}`));
const keep = (key, value) => localStorage.setItem(`${key}:${state.me.name}`, JSON.stringify(value));
const titleOf = (name) => (state.people.find((one) => one.name === name) ?? state.rooms.find((one) => one.name === name))?.title ?? name;
const groupTitle = (name) => state.groups.find((one) => one.name === name)?.title ?? name;

// A server of an earlier version sends neither `mistake` nor `about`. Its own reason is then shown where they are needed.
class Refusal extends Error {
  constructor({why, reason, mistake, about}) {
    const key = [`why_${why}`, mistake].find((one) => one in words && (about !== undefined || !words[one][0].includes('$1')));
    super(t(key ?? 'why_other', about, reason));
    this.why = why;
  }
}

const troubles = new Set();
function cutOff(what, is) {
  troubles[is ? 'add' : 'delete'](what);
  for (const sign of document.querySelectorAll('.cut-off')) sign.hidden = troubles.size === 0;
}

// Every call of the agenda may be made twice, so one without an answer is.
async function send(method, path, body, signal) {
  const self = Symbol(path);
  try {
    for (;;) {
      const limit = AbortSignal.timeout(path === '/import' ? 120000 : 12000);
      try {
        const answer = await fetch(path, {method, body, headers: state.token ? {Authorization: `Bearer ${state.token}`} : {}, signal: limit});
        if (![502, 503, 504].includes(answer.status)) return {status: answer.status, text: await answer.text()};
      } catch (error) {
        if (!(error instanceof TypeError || limit.aborted)) throw error;
      }
      cutOff(self, true);
      await new Promise((resolve) => { setTimeout(resolve, 700); });
      signal?.throwIfAborted();
    }
  } finally {
    cutOff(self, false);
  }
}

async function call(method, path, body, signal) {
  const {status, text} = await send(method, path, typeof body === 'object' ? JSON.stringify(body) : body, signal);
  const answer = text.startsWith('{') ? JSON.parse(text) : text;
  if (status === 401 && state.token) showDoor();
  if (status >= 400) throw new Refusal(answer.why ? answer : {why: 'other', reason: answer.reason ?? String(status)});
  return answer;
}
const eventPath = (id) => `/events/${encodeURIComponent(id)}`;
const getEvent = (id, day) => call('GET', eventPath(id) + (day ? `?day=${day}` : ''));

// A handler whose refusal is shown in the dialog that is open, or else as a toast.
const guarded = (work) => async (...given) => {
  if (given[0]?.type === 'submit') given[0].preventDefault();
  for (const old of document.querySelectorAll('.error')) old.textContent = '';
  try {
    await work(...given);
  } catch (error) {
    if (error.name === 'AbortError') return;
    if (!(error instanceof Refusal)) throw error;
    const place = $('dialog[open] .error') ?? $('#door:not([hidden]) .error');
    if (place) place.textContent = error.message; else toast(error.message);
  }
};

// The server says something every two seconds, so silence is a cut.
let socket = null;
let silence;
function listen() {
  hangUp();
  const own = socket = new WebSocket(`${location.origin.replace('http', 'ws')}/notices/stream`);
  const again = (wait) => {
    clearTimeout(silence);
    silence = setTimeout(() => { listen(); cutOff('stream', true); }, wait);
  };
  own.onopen = () => own.send(JSON.stringify({token: state.token, after: kept('notices')?.number ?? 0}));
  own.onclose = () => again(700);
  own.onmessage = ({data}) => {
    const told = JSON.parse(data);
    if (told.why) return told.why === 'unknown' ? showDoor() : toast(told.reason);
    cutOff('stream', false);
    again(5000);
    return heard(told);
  };
  again(5000);
}
function hangUp() {
  clearTimeout(silence);
  if (socket) Object.assign(socket, {onclose: null, onmessage: null}).close();
  socket = null;
}
