// agenda_nodes_test.js LOCKSTEPD FOLDER: the agenda's page, as Ana uses it at a desk and Zoe on a phone, in Spanish and
// in the dark, while nodes are killed. With PICTURES, a folder, it leaves pictures there.
'use strict';
const {Nodes, freePorts} = require('./nodes.js');
const {expect, openPage, overflow, run} = require('./browser.js');

async function shows(page, claim, selector, text) {
  const holds = await page.locator(selector, {hasText: text}).first().waitFor().then(() => true, () => false);
  if (!holds) console.log('  the page:', (await page.locator('body').innerText()).slice(-500), page.errors);
  expect(holds, claim);
}
const picture = (page, name) => process.env.PICTURES && page.screenshot({path: `${process.env.PICTURES}/${name}.png`});
const press = (page, name) => page.getByRole('button', {name, exact: true}).last().click();

async function signUp(browser, port, name, options) {
  const page = await openPage(browser, `http://127.0.0.1:${port}/`, options);
  page.on('dialog', (question) => question.accept());
  await page.locator('[name=who]').fill(name);
  await page.locator('#door [name=password]').fill('a password');
  await page.locator('#sign-up').click();
  await shows(page, `${name} makes an account, and is in`, '#open-settings', name);
  return page;
}
async function fill(page, values) {
  for (const [name, value] of Object.entries(values)) await page.locator(`dialog[open] [name=${name}]`).first().fill(value);
}

async function editsSeries(page, on, month) {
  const value = (name) => page.locator(`#editor [name=${name}]`).inputValue();
  await press(page, 'Nuevo evento');
  await page.locator('[name=start]').click({position: {x: 15, y: 15}});
  await page.keyboard.type('03032031');
  expect(await value('end') === '2031-03-03T10:00', 'the end follows a start that is typed digit by digit');
  await fill(page, {heading: 'Yoga', start: `${month}01T18:00`});
  await page.locator('[name=repeats]').selectOption('weekly');
  await fill(page, {until: `${month}22`});
  await press(page, 'Guardar');
  await page.locator(on(15)).press('Shift+ArrowRight');
  await press(page, 'Solo este');
  await page.locator(on(16)).click();
  await fill(page, {location: 'Gym'});
  await press(page, 'Guardar');
  await press(page, 'Todos');
  await page.locator(on('01')).click();
  await page.locator('#editor[open]').waitFor();
  expect(await value('start') === `${month}01T18:00` && await value('location') === 'Gym', 'a series takes what was typed, and not the day of a moved instance');
  expect(await value('repeats') === 'weekly' && await value('until') === `${month}22`, 'its rule is shown as it was chosen');
  for (const [wrong, text] of [[{end: `${month}01T17:00`}, 'anterior al inicio'], [{end: '2150-01-01T17:00'}, 'diez años'], [{end: '2250-01-01T17:00'}, 'entre los años'],
    [{zone: 'Madrid'}, 'zona horaria Madrid']]) {
    await fill(page, wrong);
    await press(page, 'Guardar');
    await press(page, 'Todos');
    await shows(page, `a mistake is told in Spanish: ${text}`, '#editor .error', text);
  }
  await page.keyboard.press('Escape');
  await press(page, 'Grupos');
  for (const heading of ['Химия', 'Физика']) {
    await fill(page, {heading});
    await press(page, 'Crear');
    await shows(page, 'a group is named in another script', '#panel h3', heading);
  }
  await page.keyboard.press('Escape');
}

async function choosesOccurrences(ana, zoe, on, month) {
  const at = (page, day) => page.locator(on(day));
  await ana.locator('#new').click();
  await fill(ana, {heading: 'Choir', start: `${month}06T19:00`, people: 'zoe'});
  await ana.locator('#editor [name=repeats]').selectOption('weekly');
  await ana.locator('#editor [name=room]').selectOption('hall');
  await press(ana, 'Save');
  await at(zoe, 13).tap();
  await shows(zoe, 'a room is shown by its title', '#panel p', /Sala: Hall/);
  await press(zoe, 'Rechazar');
  await picture(zoe, 'scope-answer');
  await press(zoe, 'Solo este');
  await shows(zoe, 'a guest declines one occurrence', `${on(13)}.declined`, 'Choir');
  await at(zoe, 20).tap();
  await press(zoe, 'Aceptar');
  await press(zoe, 'Este y los siguientes');
  await shows(zoe, 'and accepts the following ones', `${on(27)}.accepted`, 'Choir');
  await shows(zoe, 'while an earlier one stays open', `${on('06')}.open`, 'Choir');
  await at(ana, 20).click();
  await fill(ana, {heading: 'Concert'});
  await press(ana, 'Save');
  await picture(ana, 'scope-edit');
  await ana.keyboard.press('Escape');
  await shows(ana, 'closing the question leaves the editor open', '#editor[open]', 'Change the event');
  await press(ana, 'Save');
  await press(ana, 'This and following');
  await shows(zoe, 'an edit of the following ones keeps their answers', `${on(27)}.accepted`, 'Concert');
  await shows(ana, 'the organizer sees it too', on(27), 'Concert');
  await at(ana, 27).click();
  await press(ana, 'Delete');
  await press(ana, 'This and following');
  await at(zoe, 27).waitFor({state: 'detached'});
  await shows(zoe, 'deleting the following ones leaves the earlier ones', on(20), 'Concert');
  await ana.locator('#open-settings').click();
  await fill(ana, {addresses: 'Ana@Example.org'});
  await ana.keyboard.press('Enter');
  await ana.waitForFunction(() => document.querySelector('[name=addresses]').value === 'ana@example.org');
  await shows(ana, 'the settings show the quota', '#panel small', 'of 50000 events');
  await picture(ana, 'settings');
  await ana.keyboard.press('Escape');
  await press(ana, 'Groups');
  await press(ana, 'Delete the group');
  await ana.locator('[data-group]').waitFor({state: 'detached'});
  expect(ana.errors.length === 0, `the script met no error in a series ${ana.errors}`);
}

async function importsFiles(page, month) {
  const event = (lines, day = `${month.replaceAll('-', '')}03`) => `BEGIN:VEVENT\r\nDTSTART:${day}T100000\r\n${lines}\r\nEND:VEVENT\r\n`;
  const give = (events) => page.locator('[type=file]').setInputFiles({name: 'a.ics', mimeType: 'text/calendar',
    buffer: Buffer.from(`BEGIN:VCALENDAR\r\n${events}END:VCALENDAR\r\n`, 'latin1')});
  await page.locator('#open-settings').click();
  await give(event('SUMMARY:Reuni\xf3n'));
  await shows(page, 'a file of Windows keeps its accents', '.event', 'Reunión');
  await give(event('SUMMARY:Sesi\xc3\r\n \xb3n'));
  await shows(page, 'and so does one that is folded within a character', '.event', 'Sesión');
  await give(Array.from({length: 30}, (_, number) => event(`DESCRIPTION:${number}${'x'.repeat(50000)}`, '20200101')).join(''));
  await shows(page, 'a large one without UIDs goes in parts', '#panel p', '30 eventos importados');
  await give('BEGIN:VEVENT\r\n');
  await shows(page, 'and one that is cut off is refused', '#panel .error', 'No es un archivo');
}

run(async (browser) => {
  const ports = await freePorts(3, '127.0.0.1');
  const flags = (id) => ['--groups.shards', '=events_a_m,events/n=events_n_z,groups/=groups,users/=users', '--listen.agenda', `127.0.0.1:${ports[id - 1]}`,
    '--agenda.sign_up', '--agenda.hash_cost', '10'];
  const nodes = new Nodes(process.argv[2], process.argv[3], {flags});
  process.on('exit', () => nodes.stop());
  await nodes.start();
  await nodes.leader();
  const zoe = await signUp(browser, ports[1], 'zoe', {locale: 'es-ES', timezoneId: 'Europe/London', colorScheme: 'dark', viewport: {width: 375, height: 720}, hasTouch: true});
  const ana = await signUp(browser, ports[0], 'ana', {locale: 'en-GB', timezoneId: 'Europe/Madrid'});
  await ana.locator('#open-settings').click();
  await fill(ana, {room: 'Hall'});
  await press(ana, 'Create');
  await shows(ana, 'a room is added', '#toast', 'Saved');
  for (const page of [ana, zoe]) await page.locator('#after').click();
  const month = (await ana.locator('.month > div:not(.outside)').first().getAttribute('data-day')).slice(0, 8);
  const on = (day) => `[data-day="${month}${day}"] .event`;

  await ana.keyboard.press('n');
  await ana.keyboard.type('<b>Review</b>');
  await fill(ana, {start: `${month}10T10:00`, people: 'zoe'});
  await ana.locator('#editor [name=room]').selectOption('hall');
  await picture(ana, 'editor');
  await ana.keyboard.press('Enter');
  await shows(ana, 'an event is made with the keyboard, and markup is text', on(10), '10:00 <b>Review</b>');
  await shows(zoe, 'its guest hears at once, in her language', '#toast', 'ana te invita');
  await zoe.locator(on(10)).tap();
  await shows(zoe, 'the invitation has her time', '#panel p', /9:00.*10:00$/);
  await picture(zoe, 'invitation');
  await press(zoe, 'Aceptar');
  await shows(ana, 'and her answer comes back', '#toast', 'accepted');
  await ana.locator(on(10)).dragTo(ana.locator(`[data-day="${month}11"]`));
  await shows(zoe, 'dragging moves it, which resets the answer; she sees her own time', `${on(11)}.open`, '9:00');
  await ana.locator(on(11)).press('Shift+ArrowRight');
  await shows(ana, 'so do the keys', `${on(12)}:focus`, 'Review');

  await ana.locator('#new').click();
  await fill(ana, {heading: 'Weekly', start: `${month}05T10:30`});
  await ana.locator('#editor [name=repeats]').selectOption('weekly');
  await ana.locator('#editor [name=room]').selectOption('hall');
  await press(ana, 'Save');
  await shows(ana, 'a room that is taken is refused', '#editor .error', 'The room is taken');
  await ana.locator('#editor [name=room]').selectOption('');
  await press(ana, 'Save');
  await shows(ana, 'and a person is warned', '#toast', 'something else');
  await ana.locator(on(19)).click();
  await fill(ana, {heading: 'Only this'});
  await press(ana, 'Save');
  await press(ana, 'This one');
  await shows(ana, 'one instance is changed', on(19), 'Only this');
  await shows(ana, 'and no other', on(26), 'Weekly');

  await press(ana, 'Groups');
  await fill(ana, {heading: 'The lab'});
  await press(ana, 'Create');
  await fill(ana, {who: 'zoe'});
  await press(ana, 'Invite');
  await shows(zoe, 'she is asked into a group', '#toast', 'The lab');
  await press(zoe, 'Grupos');
  await press(zoe, 'Unirme');
  await shows(zoe, 'and joins', '#panel li', 'zoe (miembro)');
  await picture(ana, 'groups');
  for (const page of [ana, zoe]) await page.keyboard.press('Escape');
  await press(ana, 'Find a time');
  await fill(ana, {people: 'zoe', day: `${month}12`, minutes: '180'});
  await press(ana, 'Find');
  await shows(ana, 'the finder offers the first time at which both are free', '.slot:first-child', '11:30');
  await picture(ana, 'finder');
  await ana.locator('.slot').first().click();

  // Without a majority, then without her own server; and the page is loaded anew.
  await fill(ana, {heading: 'Typed in the dark'});
  nodes.kill(2);
  nodes.kill(3);
  await press(ana, 'Save');
  await shows(ana, 'the page says that it is cut off', '#editor .cut-off:visible', 'Cut off');
  await shows(zoe, 'hers too', '#cut-off:visible', 'Sin conexión');
  nodes.kill(1);
  for (const id of [2, 3]) nodes.run(id);
  await nodes.leader();
  nodes.run(1);
  await shows(ana, 'what was typed is saved when it is back', on(12), 'Typed in the dark');
  await shows(zoe, 'and the guest, who was away, is told', '#toast', 'Typed in the dark');
  expect(await ana.locator('.event', {hasText: 'Typed'}).count() === 1, 'once');
  await ana.locator('#new').click();
  await fill(ana, {description: 'half a thought'});
  await ana.reload();
  await shows(ana, 'a draft outlives the page', '#editor[open]', 'New event');
  expect(await ana.locator('[name=description]').inputValue() === 'half a thought', 'whole');
  await ana.keyboard.press('Escape');

  await ana.locator('#open-settings').click();
  await ana.locator('[type=file]').setInputFiles({name: 'a.ics', mimeType: 'text/calendar', buffer: Buffer.from(
    `BEGIN:VCALENDAR\nBEGIN:VEVENT\nUID:1\nDTSTART;VALUE=DATE:${month.replaceAll('-', '')}12\nSUMMARY:Holiday\nEND:VEVENT\nEND:VCALENDAR\n`)});
  await shows(ana, 'a file is imported', '#panel p', '1 events imported, 0 refused');
  await ana.keyboard.press('Escape');
  await ana.keyboard.press('PageDown');
  for (const [page, name] of [[ana, 'ana'], [zoe, 'zoe']]) {
    await page.locator(on(12)).first().waitFor();
    await picture(page, `${name}-month`);
    await page.locator(`.date[data-key="${month}12"]`).click();
    for (const view of ['day', 'week', 'list', 'month']) {
      await page.keyboard.press(view[0]);
      await shows(page, `${name}'s ${view} has the event`, '.event', 'Review');
      if (view !== 'month') await picture(page, `${name}-${view}`);
      expect(await page.evaluate(overflow) <= 0, 'and nothing to scroll sideways');
    }
    expect(page.errors.length === 0 && page.asked.size === 1, `the script met no error, and asked nobody else ${page.errors}`);
  }
  await zoe.locator('#open-notices').tap();
  expect(await zoe.locator('#panel li').count() === 5, 'each notice is there once');
  const paper = (page) => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  expect(await paper(ana) !== await paper(zoe), 'light and dark');
  await zoe.keyboard.press('Escape');
  await choosesOccurrences(ana, zoe, on, month);
  await editsSeries(zoe, on, month);
  await importsFiles(zoe, month);
  expect(zoe.errors.length === 0, `the script met no error in those ${zoe.errors}`);
});
