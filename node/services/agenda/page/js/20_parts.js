// Elements and times. Text gets into the page as text alone, never as markup.
const $ = (selector, root = document) => root.querySelector(selector);
function make(tag, properties = {}, ...children) {
  const {dataset = {}, ...rest} = properties;
  const element = Object.assign(document.createElement(tag), rest);
  Object.assign(element.dataset, dataset);
  element.append(...children.flat().filter((child) => child || child === 0));
  return element;
}
const button = (text, onclick, more = {}) => make('button', {type: 'button', onclick, ...more}, text);
const field = (key, properties) => make('label', {}, make('span', {}, t(key)), make('input', properties));
const row = (...children) => make('div', {className: 'row'}, ...children);

let toastTimer;
function toast(text) {
  $('#toast').textContent = text;
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => { $('#toast').textContent = ''; }, 6000);
}

// A wall time is a text, "2027-01-04T09:30", and a day its first ten characters.
const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
const oneMinute = 60000;
const oneDay = 1440 * oneMinute;
const wallMs = (wall) => Date.parse(wall.length === 10 ? wall : `${wall}Z`);
const shifted = (wall, ms) => new Date(wallMs(wall) + ms).toISOString().slice(0, wall.length);
const wallOf = (date) => new Date(date - date.getTimezoneOffset() * oneMinute).toISOString().slice(0, 16);
const dayOf = (date) => wallOf(date).slice(0, 10);
const dateOf = (text) => new Date(text.length === 10 ? `${text}T00:00` : text);
const said = (date, form) => date.toLocaleString(locale(), form);
const clock = (date) => said(date, {timeStyle: 'short'});
const dayAndTime = (date) => said(date, {weekday: 'short', day: 'numeric', month: 'short', hour: 'numeric', minute: '2-digit'});
const namesIn = (text) => text.toLowerCase().split(/[\s,;]+/).filter(Boolean);
