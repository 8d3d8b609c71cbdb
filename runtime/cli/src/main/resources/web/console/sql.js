// The page that answers SQL from a copy of the entities.
import {get, parameters, url} from './api.js';
import {command} from './commands.js';
import {ago, card, element, empty, form, heading, later, link, muted, number, plural, stored, table} from './elements.js';

export const sqlLink = (type, text) => link(url('/sql', {query: `select * from "${type}" limit 100`}), text);

// The id of this page's query while it runs.
let running = null;

const stop = () => running && get('sql-stop', {run: running}, true).catch(() => {});
addEventListener('pagehide', stop);

async function answerTo(query, skip) {
  const run = running = crypto.randomUUID();
  try {
    return await get('sql', {query, skip, run});
  } finally {
    if (running === run) running = null;
  }
}

export function sqlPage() {
  const query = parameters.get('query') ?? '';
  const skip = parameters.get('skip') || null;
  // Only the button "Refresh" renders the page again. It drops the copy, and keeps what the operator has typed.
  const typed = document.querySelector('main form')?.elements;
  const dropped = typed ? get('sql-refresh') : Promise.resolve();
  const answer = query.trim() ? dropped.then(() => answerTo(query, skip)) : null;
  const runOnControlEnter = event => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) event.target.form.requestSubmit();
  };
  return [
    heading('SQL'),
    element('div.columns',
      element('div.stack',
        card(null, form('/sql', {},
          element('textarea.field.sql', {name: 'query', required: true, autofocus: '', spellcheck: 'false', 'aria-label': 'Query',
            placeholder: 'A SELECT in the dialect of DuckDB. Each entity type is a table.', keydown: runOnControlEnter}, typed?.query.value ?? query),
          element('button.button.primary', {title: 'Ctrl+Enter'}, 'Run'),
          element('label.check', element('input', {type: 'checkbox', name: 'skip', checked: typed?.skip.checked ?? skip}), 'Skip failed entities'))),
        answer && card(null, later(answer, result, ['Running… ', element('button.button.stop', {click: stop}, 'Stop')]))),
      card('Tables', later(dropped.then(() => get('tables')), ({tables}) => tables.length === 0 ? empty('The cluster has no entity types.') : tables.map(each => schema(each, tables.length <= 3))))),
    answer && card('Commands', command('Print all rows as CSV', ['sql', oneLine(query)], ['--csv', ...skip ? ['--skip-failed'] : []])),
  ];
}

/** Joins the lines of a query, unless a comment or a quoted text may depend on them. */
function oneLine(query) {
  const lines = query.split(/\r?\n/);
  const isPlain = line => !/--|\$|\\/.test(line) && !/['"]/.test(line.replace(/'[^']*'|"[^"]*"/g, ''));
  return lines.join(lines.every(isPlain) ? ' ' : '\n');
}

function schema({type, name, columns}, isOpen) {
  return element('details', {open: isOpen && ''}, element('summary', element('strong', sqlLink(type, name))),
    element('dl.schema', columns.map(column => [element('dt', stored(column.name)), element('dd', stored(column.type))])));
}

function result({failure, columns, rows, is_cut: isCut, moments, notices}) {
  if (failure) return element('p.error.sql-error', {role: 'alert'}, failure);
  const moment = ({group, node, time, age_ms: age}, index) => [index > 0 && '; ', `${group} at ${time} (`, ago(age), `), read on node ${node}`];
  return [
    notices.map(text => element('p.badge.warning', text)),
    element(isCut ? 'p.count.badge.warning' : 'p.count',
      isCut ? `Only the first ${number(rows.length)} rows are shown. The command below prints all.` : `${plural(rows.length, 'row')}.`),
    moments.length > 0 && element('p.moment.muted',
      'Data of ', moments.slice(0, 3).map(moment), moments.length > 3 && `; and ${moments.length - 3} more`, '. Refresh reads it again.'),
    element('div.result', table(columns.map(column => `${column.is_number ? '#' : ' '}${column.name}`),
      rows.map(row => row.map(cell => cell === null ? muted('NULL') : stored(cell))))),
  ];
}
