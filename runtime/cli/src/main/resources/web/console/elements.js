// The building blocks of all pages. A string always becomes a text node.
import {parameters, url} from './api.js';

/** Control characters, direction overrides, zero-width spaces and unpaired surrogates. */
export const INVISIBLE = /[\p{Cc}\p{Cs}\u200b\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/gu;

/** Creates an element from "tag.class.class", optional attributes and children. Null and false are left out. */
export function element(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const created = document.createElement(tag);
  created.classList.add(...classes);
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') created.addEventListener(name, value);
    else if (value != null && value !== false) created.setAttribute(name, value);
  }
  created.append(...children.flat(Infinity).filter(child => child != null && child !== false));
  return created;
}

/** Shows stored text with its invisible characters escaped, and isolates its writing direction. */
export const stored = text => element('bdi', text.replace(INVISIBLE, each => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`));

export const link = (href, ...content) => element('a', {href}, content);
export const muted = text => element('span.muted', text);
export const badge = (severity, text) => element(`span.badge.${severity}`, text);
export const empty = text => element('p.empty', text);
export const error = text => element('p.error', {role: 'alert'}, text);
export const card = (title, ...content) => element('section.card', title && element('h2', title), content);
export const number = value => value?.toLocaleString('en') ?? '–';
export const plural = (count, noun) => `${number(count)} ${noun}${count === 1 ? '' : 's'}`;
export const className = name => element('span', {title: name}, name.split(/[.$]/).findLast(Boolean));
export const typeLink = type => link(url('/ids', {type}), type);

/** A URL cannot hold an unpaired surrogate, and would lead to another entity. */
export const entityLink = (type, id) => id.isWellFormed() ? link(url('/entity', {type, id}), stored(id)) : stored(id);

export function duration(millis) {
  const seconds = Math.floor(millis / 1000);
  const [size, unit] = [[86400, 'days'], [3600, 'h'], [60, 'min']].find(([each]) => seconds >= 2 * each) ?? [1, 's'];
  return `${number(Math.round(seconds / size))} ${unit}`;
}

/** Shows how long ago something happened. `updateAges` advances it. */
export const ago = millis => element('span', {'data-since': Date.now() - millis}, `${duration(millis)} ago`);

export function updateAges() {
  for (const each of document.querySelectorAll('[data-since]')) each.textContent = `${duration(Date.now() - each.dataset.since)} ago`;
}

export function heading(title, ...parents) {
  return element('div.heading', parents.length > 0 && element('nav', {'aria-label': 'Breadcrumb'}, parents.map(each => [each, muted(' / ')])),
    element('h1', stored(title)));
}

/** Creates a table. A column whose title starts with "#" holds numbers. */
export function table(columns, rows) {
  const cell = (tag, index, content) => element(columns[index].startsWith('#') ? `${tag}.number` : tag, content);
  return element('div.scroll', element('table',
    element('thead', element('tr', columns.map((title, index) => cell('th', index, stored(title.replace(/^[# ]/, '')))))),
    element('tbody', rows.map(row => element('tr', row.map((content, index) => cell('td', index, content)))))));
}

/** Creates a table whose rows start with an entity's id, and end with up to `limit` fields of its state. */
export function entityTable(type, columns, rows, previews, limit) {
  const fields = new Map(previews.map(({id, fields: all}) => [id, new Map(all.map(({name, text}) => [name, text]))]));
  const counts = Map.groupBy(previews.flatMap(preview => preview.fields), field => field.name);
  const names = [...counts.keys()].filter(name => name !== 'error').sort((a, b) => counts.get(b).length - counts.get(a).length).slice(0, limit);
  if (counts.has('error')) names.push('error');
  const cells = id => names.map(name => element('span.field-text', {title: fields.get(id)?.get(name)}, stored(fields.get(id)?.get(name) ?? '')));
  return [
    // A leading space keeps the name of a field from marking a column of numbers.
    table(['Entity', ...columns, ...names.map(name => ` ${name}`)], rows.map(([id, ...rest]) => [element('span.ids', entityLink(type, id)), ...rest, ...cells(id)])),
    rows.some(([id]) => !fields.has(id)) && muted('The fields of some entities could not be read in time.'),
  ];
}

/** Creates a form that opens the page at `action`, with the `fixed` parameters and those of its fields. */
export function form(action, fixed, ...fields) {
  return element('form', {action, autocomplete: 'off'},
    Object.entries(fixed).map(([name, value]) => element('input', {type: 'hidden', name, value})), fields);
}

/** Links to the first and the next page of a list, whose position is in the parameter `name`. */
export function pager(name, next) {
  const button = (text, rel, position) => {
    const query = new URLSearchParams(parameters);
    if (position === null) query.delete(name);
    else query.set(name, position);
    return element('a.button', {href: `?${query}`, rel}, text);
  };
  return element('nav.pager', {'aria-label': 'Pages'},
    parameters.has(name) && button('First page', 'first', null), next !== null && button('Next page', 'next', next));
}

/** Returns a placeholder that gets the rendered result of `request`, or its error. */
export function later(request, render, waiting = 'Loading…') {
  const slot = element('div', {'aria-busy': 'true'}, empty(waiting));
  request.then(render).catch(failure => error(failure.message)).then(content => slot.replaceWith(element('div.stack', content)));
  return slot;
}
