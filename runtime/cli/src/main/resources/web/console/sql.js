// The page that answers SQL from a copy of the entities.
import {get, parameters, url} from './api.js';
import {command} from './commands.js';
import {card, duration, element, empty, form, heading, later, link, muted, number, plural, stored, table} from './elements.js';

export const sqlLink = (type, text) => link(url('/sql', {query: `select * from "${type}" limit 100`}), text);

// Only the button "Refresh" renders the page again, and it asks for a new copy.
let isRefresh = false;

export function sqlPage() {
  const query = parameters.get('query') ?? '';
  const skip = parameters.get('skip') || null;
  const answer = query.trim() && get('sql', {query, skip, fresh: isRefresh ? 'on' : null});
  isRefresh = true;
  const runOnControlEnter = event => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.form.requestSubmit();
  };
  return [
    heading('SQL'),
    element('div.columns',
      element('div.stack',
        card(null, form('/sql', {},
          element('textarea.field.sql', {name: 'query', required: true, autofocus: '', spellcheck: 'false', 'aria-label': 'Query',
            placeholder: 'A SELECT in the dialect of DuckDB. Each entity type is a table.', keydown: runOnControlEnter}, query),
          element('button.button.primary', {title: 'Ctrl+Enter'}, 'Run'),
          element('label.check', element('input', {type: 'checkbox', name: 'skip', checked: skip}), 'Skip failed entities'))),
        answer && card(null, later(answer, result))),
      card('Tables', later(get('tables'), ({tables}) => tables.length === 0 ? empty('The cluster has no entity types.') : tables.map(each => schema(each, tables.length <= 3))))),
    answer && card('Commands', command('Print all rows as CSV', ['sql', oneLine(query)], ['--csv', ...skip ? ['--skip-failed'] : []])),
  ];
}

/** Joins the lines of a query, unless a comment or a quoted text may depend on them. */
function oneLine(query) {
  const lines = query.split(/\r?\n/);
  const isPlain = line => !/--|\$|\\/.test(line) && !/['"]/.test(line.replace(/'[^']*'|"[^"]*"/g, ''));
  return lines.join(lines.every(isPlain) ? ' ' : '\n');
}

function schema({name, columns}, isOpen) {
  return element('details', {open: isOpen && ''}, element('summary', element('strong', sqlLink(name, name))),
    element('dl.schema', columns.map(column => [element('dt', stored(column.name)), element('dd', stored(column.type))])));
}

function result({failure, columns, rows, is_cut: isCut, moments, notices}) {
  if (failure) return element('p.error.sql-error', {role: 'alert'}, failure);
  const moment = ({group, node, time, age_ms: age}) => `${group} at ${time} (${duration(age)} ago), read on node ${node}`;
  return [
    notices.map(text => element('p.badge.warning', text)),
    element('div.result', table(columns.map(column => `${column.is_number ? '#' : ' '}${column.name}`),
      rows.map(row => row.map(cell => cell === null ? muted('NULL') : stored(cell))))),
    element('p.count', isCut ? `Only the first ${number(rows.length)} rows are shown. The command below prints all.` : `${plural(rows.length, 'row')}.`),
    moments.length > 0 && element('p.moment.muted',
      `Data of ${moments.slice(0, 3).map(moment).join('; ')}${moments.length > 3 ? `; and ${moments.length - 3} more` : ''}. Refresh reads it again.`),
  ];
}
