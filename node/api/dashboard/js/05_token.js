// The reader's token (docs/how-to/secure.md). An open cluster wants it for orders alone, and it stays in this page's memory.
// A closed one wants it with every request, and it is kept for as long as the tab is.

const tokenName = 'lockstep.token';
// A browser that allows no storage throws at its mere name: then the token is asked for at each load.
const tabStorage = (() => { try { return sessionStorage; } catch { return null; } })();
let token = tabStorage?.getItem(tokenName) ?? null;
let closedCluster = token !== null;
let question = null;           // the answer of the dialog, while that is open
const forbidden = new Set();   // paths that this token's roles do not reach: they are not asked again

const shutOut = () => closedCluster && token === null;
const mayListen = () => !shutOut() && !forbidden.has('/v1/events');
const tokenQuery = () => closedCluster ? `?access_token=${encodeURIComponent(token)}` : '';
function fetchWithToken(url, options) {
  return fetch(url, closedCluster && token !== null ? {...options, headers: {...options.headers, Authorization: `Bearer ${token}`}} : options);
}

function useToken(given) {
  token = given;
  if (!closedCluster) return;
  if (token === null) tabStorage?.removeItem(tokenName);
  else tabStorage?.setItem(tokenName, token);
  forbidden.clear();
  for (const member of watched()) {
    member.hangUp();
    member.socketTried = -Infinity;
    member.ask();
  }
}
// The token, asked for once; null when the reader changed their mind.
function askToken(complaint = '') {
  if (token !== null) return Promise.resolve(token);
  if (question) return question;
  const dialog = byId('ask');
  say(byId('ask-title'), closedCluster ? 'This cluster requires authentication' : 'The admin token');
  byId('ask-why').hidden = closedCluster;
  byId('ask-why-closed').hidden = !closedCluster;
  say(byId('ask-complaint'), complaint);
  dialog.returnValue = 'cancel';
  dialog.showModal();
  question = new Promise((resolve) => {
    dialog.addEventListener('close', () => {
      question = null;
      if (dialog.returnValue === 'ok') useToken(byId('token').value.trim());
      byId('token').value = '';
      resolve(token);
    }, {once: true});
  });
  return question;
}
// `member` does not tell its status to `sent`, a token or null. One that lags may not know a good token yet, so
// another member than this page's is believed only when nobody answers.
function turnedAway(member, sent, reason) {
  if (member !== home && watched().some((m) => m.fresh(Date.now()))) return;
  const first = !closedCluster;
  closedCluster = true;
  if (first && token !== null) return useToken(token);   // closed while the page was open, by whoever gave orders here
  if (!first && (sent === null || sent !== token)) return;   // the answer to an earlier request
  useToken(null);
  askToken(first ? '' : `That token was refused: ${reason}.`);
}

// The role that each part of the page takes, by the paths that it asks.
const partsByRole = [
  [/^\/v1\/election\/status/, 'the election, which needs the role metrics'],
  [/^\/v1\/election\/events/, 'the election’s audit trail, which needs the role admin'],
  [/^\/v1\/(lamport|messages)/, 'the message log, which needs the role messages'],
  [/^\/v1\/(directory|fetches)/, 'shared files, which need the role files']];
function tokenNotes() {
  const notes = forbidden.has('/v1/events')
    ? ['This token is not an admin’s: the page shows no events, no earlier leaders and no latencies, polls once per second, and cannot send admin requests.'] : [];
  const unseen = partsByRole.filter(([paths]) => [...forbidden].some((path) => paths.test(path))).map(([, words]) => words);
  return unseen.length > 0 ? [...notes, `Not shown with this token: ${unseen.join('; ')}.`] : notes;
}
function drawToken() {
  byId('other-token').hidden = !closedCluster;
  say(byId('other-token'), token === null ? 'Give a token' : 'Forget the token');
}
function listenToToken() {
  byId('other-token').addEventListener('click', () => {
    if (token === null) return askToken();
    useToken(null);
    location.reload();   // what it has shown goes with it
  });
}
