// front_end_test.js LOCKSTEPD FOLDER: a page of another server asks three real nodes, as listen.origins allows it.
'use strict';
const http = require('http');
const {Nodes, adminToken} = require('./nodes.js');
const {expect, openPage, run} = require('./browser.js');

function serve() {
  const server = http.createServer((request, response) => response.end('<!doctype html><title>Front end</title>'));
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(`http://localhost:${server.address().port}`)));
}
// In the page. Status 0: the browser let nothing through.
const fetched = ([url, options]) => fetch(url, options).then(
  async (answer) => ({status: answer.status, text: await answer.text(), applied: answer.headers.get('Lockstep-Applied')}), () => ({status: 0}));
const streams = (address) => new Promise((resolve) => Object.assign(new WebSocket(`${address.replace('http', 'ws')}v1/events/stream`),
  {onmessage: () => resolve(true), onclose: () => resolve(false)}));

run(async (browser) => {
  const [named, unnamed] = [await serve(), await serve()];
  process.env.LOCKSTEP_LISTEN_ORIGINS = named;
  const nodes = new Nodes(process.argv[2], process.argv[3], {messages: true});
  process.on('exit', () => nodes.stop());
  await nodes.start();
  await nodes.leader('v1/lamport');
  const follower = nodes.address(await nodes.leader() % 3 + 1);
  const page = await openPage(browser, named);
  const ask = (path, options) => page.evaluate(fetched, [follower + path, options]);

  expect((await ask('v1/kv/balance', {method: 'PUT', headers: {'Content-Type': 'application/json'}, body: '1000'})).status === 200, 'a front end writes at a follower');
  expect((await ask('v1/kv/balance')).text === '1000', 'and reads');
  expect(Number((await ask('v1/kv/balance?consistency=stale')).applied) > 0, 'headers too');
  expect((await ask('v1/kv/balance?prev=1', {method: 'PUT', body: '2'})).status === 412, 'and refusals');
  const {session} = JSON.parse((await ask('v1/sessions', {method: 'POST'})).text);
  expect((await ask('v1/kv/other', {method: 'DELETE', headers: {'Idempotency-Key': `${session}.1`}})).status === 200, 'it deletes, exactly once');
  expect((await ask('v1/messages', {method: 'POST', headers: {'Lamport-Time': '7'}, body: 'hello'})).status === 200, 'posts');
  expect(await page.evaluate(streams, follower), 'and follows the events');
  const order = {method: 'POST', body: '{"clear":true}'};
  expect((await ask('v1/admin/faults', order)).status === 401, 'it gives no order without the token');
  expect((await ask('v1/admin/faults', {...order, headers: {Authorization: `Bearer ${adminToken}`}})).status === 200, 'but with it');

  await page.goto(unnamed);
  expect((await ask('v1/status')).status === 0 && !await page.evaluate(streams, follower), 'a page at another port reads nothing');
  await ask('v1/kv:batch?forward=1', {method: 'POST', body: '{"operations":[{"put":"balance","value":"0"}]}'});
  expect(await (await fetch(`${follower}v1/kv/balance`)).text() === '1000', 'and writes nothing');
});
