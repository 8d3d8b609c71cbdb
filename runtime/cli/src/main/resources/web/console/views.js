// The list of views, and the query of one.
import {get, parameters, url} from './api.js';
import {command} from './commands.js';
import {badge, card, className, element, empty, entityTable, error, form, heading, later, link, muted, pager, table, typeLink} from './elements.js';
import {fieldsOf, scalar, tree, valuesOf} from './json.js';

export const isReady = view => view.built_percent === 100 && !view.problem;
export const viewLink = (type, view) => link(url('/query', {type, view}), view);

export function viewsPage({views, groups}) {
  const none = groups.length > 0 ? 'This cluster has no views. An application adds them with Entity.withViews.' : 'The views are unknown, because no group responds.';
  return [heading('Views'), card(null, views.length === 0 ? empty(none) : table(['View', 'Entity type', 'Version', 'Status'], views.map(view => [
    element('strong', viewLink(view.type, view.name)), typeLink(view.type), view.version, statusOf(view)])))];
}

function statusOf(view) {
  if (view.problem) return [badge('problem', 'Failed'), ` It ${view.problem}`];
  return isReady(view) ? badge('good', 'Ready') : badge('note', `Building: ${view.built_percent} %`);
}

export function queryPage() {
  const [type, view] = ['type', 'view'].map(name => parameters.get(name) ?? '');
  const [prefix, from, to] = ['prefix', 'from', 'to'].map(name => parameters.getAll(name).filter(Boolean));
  const typed = parameters.getAll('prefix');
  const hasGap = typed.slice(0, prefix.length).includes('');
  const descending = parameters.get('descending') || null;
  const field = (label, name, value) => element('label', muted(label), element('input.field', {name, value}));
  const options = Object.entries({prefix, from, to}).flatMap(([name, parts]) => parts.map(part => `--${name}=${part}`));

  // A part of a key links to the rows that share the key up to that part.
  const key = parts => element('div.key', parts.map((part, index) => link(url('/query', {type, view, prefix: parts.slice(0, index + 1), descending}), scalar(part))));
  const value = line => line.error ? error(JSON.parse(line.error)) : [line.class && className(JSON.parse(line.class)), line.value && tree(line.value, 0)];
  const rows = (lines, previews) => {
    const hasValues = lines.some(line => line.error || line.value);
    return entityTable(type, hasValues ? ['Key', 'Value'] : ['Key'],
      lines.map(line => [JSON.parse(line.id), key(valuesOf(line.key)), ...hasValues ? [value(line)] : []]), previews, hasValues ? 2 : 3);
  };

  return [
    heading(view, link('/views', 'Views'), typeLink(type)),
    card(null,
      form('/query', {type, view},
        (hasGap ? typed : [...prefix, '']).map((part, index) => field(index === 0 ? 'First part of the key is' : `Part ${index + 1} of the key is`, 'prefix', part)),
        field('Next part is at least', 'from', from[0]), field('Next part is at most', 'to', to[0]),
        element('label.check', element('input', {type: 'checkbox', name: 'descending', checked: descending}), 'Descending'),
        element('button.button.primary', 'Query')),
      hasGap && error('Keys are searched from their first part. Fill in the earlier parts, or clear the later ones. Type "" for an empty string.'),
      !hasGap && later(get('query', {type, view, prefix, from, to, descending, cursor: parameters.get('cursor')}), ({lines, previews, hint, next}) => [
        lines.length === 0 ? empty(hint) : rows(lines.map(fieldsOf), previews),
        pager('cursor', next)])),
    !hasGap && card('Commands', command('Print all these rows', ['query', type, view], descending ? [...options, '--descending'] : options)),
  ];
}
