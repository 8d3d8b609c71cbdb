// Parses and shows the JSON of stored values. JSON.parse would round large numbers and reorder numeric keys.
import {element, number, plural, stored} from './elements.js';

const BATCH = 100;
const PREVIEW_CHARS = 90;
const MAX_TEXT_CHARS = 2000;

/** Returns a scalar as its source text, and an object or an array as {isArray, entries}. The text must be valid JSON. */
export function parse(text) {
  const start = /["{}[\]]|[^\s,:"{}[\]]+/g;
  const next = () => {
    const {0: token, index} = start.exec(text);
    if (token !== '"') return token;
    let end = index + 1;
    while (end < text.length && text[end] !== '"') end += text[end] === '\\' ? 2 : 1;
    start.lastIndex = end + 1;
    return text.slice(index, end + 1);
  };
  const read = first => {
    if (first !== '{' && first !== '[') return first;
    const isArray = first === '[';
    const entries = [];
    for (let token = next(); token !== '}' && token !== ']'; token = next()) {
      entries.push(isArray ? [String(entries.length), read(token)] : [JSON.parse(token), read(next())]);
    }
    return {isArray, entries};
  };
  return read(next());
}

export const fieldsOf = line => Object.fromEntries(parse(line).entries);
export const valuesOf = array => array?.entries.map(([, value]) => value) ?? [];

/** Shows a parsed value with `depth` levels open. The children of a node are created when it is opened. */
export function tree(value, depth) {
  return element('div.tree', depth > 0 && value.entries?.length ? children(value, depth - 1, 0) : node(null, value, 0));
}

export function scalar(text) {
  if (text.length <= MAX_TEXT_CHARS) return element(text.startsWith('"') ? 'span.string' : 'span.literal', stored(text));
  const whole = element('span.string', stored(`${text.slice(0, MAX_TEXT_CHARS)}… `),
    element('button.button', {click: () => whole.replaceChildren(stored(text))}, `Show all ${number(text.length)} characters`));
  return whole;
}

function node(key, value, depth) {
  const label = key !== null && [stored(key), ': '];
  if (!value.entries?.length) return element('div', label, scalar(value.entries ? (value.isArray ? '[]' : '{}') : value));
  const details = element('details', element('summary', label,
    element('span.muted.size', plural(value.entries.length, value.isArray ? 'item' : 'field')),
    element('span.muted.preview', stored(preview(value)))));
  const fill = () => details.append(element('div.children', children(value, depth - 1, 0)));
  if (depth > 0) {
    details.open = true;
    fill();
  } else {
    details.addEventListener('toggle', fill, {once: true});
  }
  return details;
}

function children(value, depth, from) {
  const remaining = value.entries.length - from - BATCH;
  const click = ({target}) => {
    const more = element('div', {tabindex: -1}, children(value, 0, from + BATCH));
    target.replaceWith(more);
    more.focus();
  };
  return [value.entries.slice(from, from + BATCH).map(([key, child]) => node(key, child, child.entries?.length > 10 ? 0 : depth)),
    remaining > 0 && element('button.button', {click}, `Show more (${number(remaining)} left)`)];
}

function preview({isArray, entries}) {
  const text = entries.slice(0, PREVIEW_CHARS)
    .map(([key, value]) => (isArray ? '' : `${key}: `) + (value.entries ? '…' : value.slice(0, PREVIEW_CHARS + 1))).join(', ');
  const short = text.length > PREVIEW_CHARS ? `${text.slice(0, PREVIEW_CHARS)}…` : text;
  return isArray ? `[${short}]` : `{${short}}`;
}
