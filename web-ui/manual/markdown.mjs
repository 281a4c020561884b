// Renders Markdown so that the same anchors and file links work in the repository and on the site.
import Slugger from 'github-slugger';
import highlighter from 'highlight.js/lib/common';
import MarkdownIt from 'markdown-it';
import { address, pathInRepository } from './pages.mjs';

/** @typedef {import('markdown-it').Token} Token */
/** @typedef {(tokens: Token[], place: number) => string} Rule */
/** @typedef {{ anchor: string, level: number, heading: string, text: string, code: string }} Section */

/** @type {Record<string, string>} */
const LANGUAGES = { python: 'Python', csharp: 'C#', java: 'Java', js: 'Node.js', rust: 'Rust', cpp: 'C++' };
/** @type {Record<string, string>} */
const COMMENTS = { '<!-- tabs -->': '<div class="tabs">', '<!-- /tabs -->': '</div>' };

/** On these pages, each row of a table has an anchor, and is a result of the search. */
const LISTS_OF_NAMES = /reference\/(errors|metrics|settings)\.md$/;
const ROW_LEVEL = 7;

export const markdown = new MarkdownIt({ html: true });
const { escapeHtml } = markdown.utils;

/** @type {(token?: Token) => string} */
const textOf = (token) =>
  token?.children?.map((part) => (part.type === 'softbreak' ? ' ' : part.content)).join('') ?? '';

/** @type {(token: Token | undefined, name: string) => string} */
const attribute = (token, name) => String(token?.attrGet(name) ?? '');

/** @type {(parts: Token[], source: string) => void} */
function resolveLinks(parts, source) {
  for (const [place, part] of parts.entries()) {
    if (part.type === 'image') {
      const to = address(source, attribute(part, 'src'));
      if (!to) throw new Error(`${source}: ${part.attrGet('src')} is no picture in docs/pictures`);
      part.attrSet('src', to);
    } else if (part.type === 'link_open') {
      const href = attribute(part, 'href');
      const to = address(source, href);
      if (to) part.attrSet('href', to);
      else {
        const end = parts.slice(place).find(({ type }) => type === 'link_close') ?? {};
        Object.assign(part, { type: 'text' });
        Object.assign(end, { type: 'text', content: ` (${pathInRepository(source, href)} in the repository)` });
      }
    }
  }
}

markdown.core.ruler.push('site', ({ tokens, env }) => {
  const source = String(env.source);
  const anchors = new Slugger();
  for (const [place, token] of tokens.entries()) {
    const [content, end] = tokens.slice(place + 1, place + 3);
    if (token.type === 'heading_open') token.attrSet('id', anchors.slug(textOf(content)));
    if (token.type === 'tr_open' && content?.type === 'td_open' && LISTS_OF_NAMES.test(source)) {
      token.attrSet('id', anchors.slug(textOf(end).replace('.', '-')));
    }
    // Screen readers should not announce an empty cell as a heading.
    if (token.type === 'th_open' && end && !textOf(content)) token.tag = end.tag = 'td';
    // The content security policy allows no styles in attributes.
    const alignment = attribute(token, 'style').split(':')[1];
    if (alignment) token.attrs = [['class', alignment]];
    resolveLinks(token.children ?? [], source);
  }
});

// A phone shows the cells of a row below each other, each with the heading of its column.
markdown.core.ruler.push('labels', ({ tokens }) => {
  /** @type {string[]} */
  let headings = [];
  let column = 0;
  for (const [place, token] of tokens.entries()) {
    if (token.type === 'table_open') headings = [];
    if (token.type === 'tr_open') column = 0;
    if (token.type === 'th_open') headings.push(textOf(tokens[place + 1]));
    if (token.type === 'td_open') token.attrSet('data-label', headings[column++] ?? '');
  }
});

// A click shows a picture in its full size.
/** @type {Rule} */
markdown.renderer.rules.image = (tokens, place) => {
  const [source, text] = [attribute(tokens[place], 'src'), textOf(tokens[place])].map(escapeHtml);
  return `<a href="${source}"><img src="${source}" alt="${text}"></a>`;
};

/** @type {Rule} */
markdown.renderer.rules.html_block = (tokens, place) => {
  const text = tokens[place]?.content.trim() ?? '';
  return text.startsWith('<!--') ? (COMMENTS[text] ?? '') : escapeHtml(text);
};
markdown.renderer.rules.html_inline = markdown.renderer.rules.html_block;

// A table can scroll, so it must be reachable by keyboard.
markdown.renderer.rules.table_open = () => '<div class="wide" tabindex="0"><table>';
markdown.renderer.rules.table_close = () => '</table></div>';
/** @type {Rule} */
markdown.renderer.rules.fence = (tokens, place) => {
  const { info = '', content = '' } = tokens[place] ?? {};
  const [language = ''] = info.split(',');
  const code = highlighter.getLanguage(language)
    ? highlighter.highlight(content, { language }).value
    : escapeHtml(content);
  const label = escapeHtml(LANGUAGES[language] ?? language);
  return `<div class="code" data-language="${label}"><pre tabindex="0"><code>${code}</code></pre></div>\n`;
};

/**
 * The text below each heading, for the table of contents and the search.
 * @type {(page: import('./pages.mjs').Page) => Section[]}
 */
export function sections({ text, source }) {
  /** @type {Section[]} */
  const found = [];
  const tokens = markdown.parse(text, { source });
  for (const [place, token] of tokens.entries()) {
    const [row, before, last] = [tokens[place - 2], tokens[place - 1], found.at(-1)];
    const start = before?.type === 'td_open' ? row : before;
    const anchor = token.type === 'inline' && attribute(start, 'id');
    if (anchor) {
      const level = start === row ? ROW_LEVEL : Number(start?.tag[1]);
      found.push({ anchor, level, heading: textOf(token), text: '', code: '' });
    } else if (last && token.type === 'inline' && before?.type !== 'th_open') last.text += `${textOf(token)} `;
    else if (last && token.type === 'fence') last.code += token.content.replace(/\s+/g, ' ');
  }
  return found;
}
