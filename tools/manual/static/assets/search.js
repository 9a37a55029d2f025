// Answers the queries of the theme's search box, in place of the theme's own worker. That worker cannot start in a page
// that is opened as a file, builds an index for seconds on every page, and ranks one rare word above a section that
// has all words of a question. This search scans the sections for each query, and ranks them with BM25.
'use strict';
(() => {
  const FILLERS = new Set(('a an and are as at be by can do does for from how i if in is it me mean my of on or ' +
                           'should so that the there this to what when where which who why with').split(' '));
  const escaped = (text) => text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  const wordsOf = (text) => text.toLowerCase().match(/[a-z\d_]+/g) || [];
  const spaced = (text) => ` ${wordsOf(text).join(' ')} `;

  // A regular expression for the forms of a word. The last word of a query may be incomplete.
  function formsOf(word, isLast) {
    const stem = word.length < 5 ? word : word.replace(/(?<=[a-z]{3})(ing|ed|e?s|e|y|ies)$/, '');
    return stem + (isLast && word.length > 2 ? '\\w*' : `(?:${stem.at(-1)}?(?:ing|ed)|[eds]|es|y|ies|ures?|ments?)?`);
  }

  function rank(sections, words, query) {
    const phrase = spaced(query), name = /^[\w./-]*[_./-]\w+$/.exec(query.trim())?.[0];
    const meanLength = sections.reduce((sum, section) => sum + section.words.length, 0) / sections.length;
    const ranked = sections.map((section) => ({section, score: 0, matched: 0}));
    let total = 0;
    for (const forms of words) {
      const pattern = new RegExp(` ${forms}(?= )`, 'g');
      const count = (text) => text.match(pattern)?.length ?? 0;
      const counts = sections.map((section) => count(section.words));
      const rarity = Math.log(1 + sections.length / (1 + counts.filter(Boolean).length));
      total += rarity;
      ranked.forEach((one, index) => {
        const {words: text, headingWords, titleWords} = one.section;
        const inText = 2.2 * counts[index] / (counts[index] + 0.6 + 0.6 * text.length / meanLength);
        const score = inText + (count(headingWords) ? 1.5 : 0) + (count(titleWords) ? 0.8 : 0);
        one.score += rarity * score;
        if (score) one.matched += rarity;
      });
    }
    for (const one of ranked) {
      const {weight, page, text} = one.section;
      one.score *= weight * (one.matched / total) ** 2 * (one.section.words.includes(phrase) ? 1.6 : 1);
      // Somebody who types only a flag or a key wants that spelling, and most likely its definition.
      if (name && text.includes(name)) one.score *= page.includes('/reference/') ? 5 : 2;
    }
    return ranked.filter((one) => one.score > 0).sort((a, b) => b.score - a.score).slice(0, 60);
  }

  // The passage of the text that has the most different words of the query.
  function passage(text, pattern) {
    const hits = [...text.matchAll(pattern)];
    const variety = hits.map(({index}, first) => new Set(hits.slice(first, first + 12)
      .filter((hit) => hit.index < index + 110).map((hit) => hit[0].toLowerCase())).size);
    const best = hits[variety.indexOf(Math.max(...variety))]?.index ?? 0;
    const start = best < 30 ? 0 : text.indexOf(' ', best - 30) + 1;
    return (start ? '… ' : '') + text.slice(start, start + 220);
  }

  // The theme expects a list for each page: the page itself, and its sections that match.
  function search(sections, query) {
    // A name such as --stop-at or network.latency stays one term.
    const all = query.split(/\s+/).map((term) => wordsOf(term).join(' ')).filter(Boolean);
    const telling = all.filter((word) => !FILLERS.has(word));
    const words = (telling.length ? telling : all).map((word) => formsOf(word, word === all.at(-1)));
    if (!words.length) return [];
    const pattern = new RegExp(`\\b(${words.join('|').replaceAll(' ', '\\W+')})\\b`, 'gi');
    const marked = (text) => text.split(pattern)
      .map((part, index) => index % 2 ? `<mark data-md-highlight>${part}</mark>` : escaped(part)).join('');
    const pages = new Map();
    for (const {section, score} of rank(sections, words, query)) {
      const {page, title, anchor, heading, text} = section;
      // The theme folds away the sections that score less than their page.
      if (!pages.has(page)) pages.set(page, [{location: page, title: marked(title), text: '', score: 0.8 * score}]);
      pages.get(page).push({location: `${page}#${anchor}`, title: marked(heading), text: marked(passage(text, pattern)),
                            score});
    }
    return [...pages.values()].map((results) => results.map((result) => ({...result, terms: {}})));
  }

  // A page that is a file cannot fetch JSON, so the sections are a script. The first query loads it.
  const src = new URL('../search/sections.js', document.currentScript.src);
  let loaded;
  const load = () => loaded ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement('script'), {src, onload, onerror}));
  }).then(() => window.manualSections.map((section) => ({
    ...section, words: spaced(`${section.heading} ${section.text}`), headingWords: spaced(section.heading),
    titleWords: spaced(section.title),
  })));

  const [SETUP, READY, QUERY, RESULT] = [0, 1, 2, 3];
  window.Worker = class extends EventTarget {
    async postMessage({type, data}) {
      const sections = await (type === QUERY && data ? load() : []);
      const answer = type === SETUP ? {type: READY} : {type: RESULT, data: {items: search(sections, data)}};
      this.dispatchEvent(new MessageEvent('message', {data: answer}));
    }
  };
  window.__search = {index: Promise.resolve({config: {lang: []}, docs: []}), transform: (query) => query};
})();
