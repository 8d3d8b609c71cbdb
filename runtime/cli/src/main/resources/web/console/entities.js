// The pages of entity types, of their ids, and of one entity.
import {get, parameters, url} from './api.js';
import {command} from './commands.js';
import {
  card, className, duration, element, empty, entityTable, error, form, heading, later, link, muted, number, pager, plural, table, typeLink,
} from './elements.js';
import {fieldsOf, parse, tree, valuesOf} from './json.js';
import {sqlLink} from './sql.js';
import {viewLink} from './views.js';

const type = parameters.get('type') ?? '';
const id = parameters.get('id') ?? '';

function goToId(name) {
  return form('/entity', {type: name},
    element('input.field', {name: 'id', required: true, placeholder: 'Entity id', 'aria-label': `Id of an entity of ${name}`}),
    element('button.button', 'Open'));
}

function placeOf(name, groups) {
  const log = groups.find(group => group.types.some(type => type.name === name && !type.is_former));
  return element('span.place', log?.name ?? plural(groups.filter(group => group.type === name && !group.is_former).length, 'group'));
}

const viewsOf = (name, {views}) => [...new Set(views.filter(view => view.type === name).map(view => view.name))].map(view => viewLink(name, view));

export function typesPage() {
  return [heading('Entities'), card(null, later(Promise.all([get('types'), get('status')]), ([{types}, {cluster}]) => types.length === 0
    ? empty('The nodes that respond run no entity types. An application adds them with ClusterSharding.init.')
    : table(['Type', '#Entities', 'Stored in', 'Views', 'Go to an id'], types.map(({name, count, error: reason}) => [
      element('strong', typeLink(name)), reason ? error(reason) : number(count), placeOf(name, cluster.groups),
      viewsOf(name, cluster).map((view, index) => [index > 0 && ', ', view]),
      goToId(name)]))))];
}

/** Offers a field for each part of the key that was searched, and one for a further part. */
function goToKey(name, parts) {
  const field = (value, index) => element('input.field',
    {name: 'key', value, required: index === 0, placeholder: index === 0 ? name : 'Next part, if any', 'aria-label': `Part ${index + 1} of the unique key ${name}`});
  return form('/ids', {type, unique: name}, [...parts, ''].map(field), element('button.button', `Find by ${name}`));
}

export function idsPage() {
  const unique = parameters.get('unique');
  const key = parameters.getAll('key').filter(Boolean);
  const page = unique ? get('owner', {type, unique, key}) : get('ids', {type, after: parameters.get('after')});
  return [
    heading(type, link('/types', 'Entities')),
    card(null, goToId(type),
      later(get('status'), ({cluster}) => cluster.unique.filter(([owner]) => owner === type).map(([, name]) => goToKey(name, name === unique ? key : []))),
      later(get('status'), ({cluster}) => element('p.searches', muted('Search or sort with '),
        viewsOf(type, cluster).map(view => [muted('the view '), view, muted(', or ')]), sqlLink(type, 'SQL'), muted('.'))),
      later(page, ({ids, previews, next, hint}) => [
        ids.length === 0 ? empty(unique ? `No entity has this key. ${hint}` : 'No entities.') : [
          entityTable(type, [], ids.map(each => [each]), previews, 4),
          !unique && muted('Ids are ordered by their hash.')],
        pager('after', next)])),
    card('Commands', unique && command('Print this id', ['unique', type, unique, ...key]),
      command('List all ids', ['ids', type]), command('Export all states', ['export', type])),
  ];
}

export function entityPage() {
  const showsEvents = parameters.has('events');
  const tab = (text, events, isCurrent) => element('a', {href: url('/entity', {type, id, events}), 'aria-current': isCurrent && 'page'}, text);
  return [
    heading(id, link('/types', 'Entities'), typeLink(type)),
    element('nav.tabs', {'aria-label': 'Entity'}, tab('State', null, !showsEvents), tab('Events', 'on', showsEvents)),
    showsEvents ? [
      card(null, later(get('events', {type, id, skip: parameters.get('skip')}), events)),
      card('Commands', command('Print all events', ['entity', type, id], ['--events'])),
    ] : later(get('entity', {type, id}), state),
  ];
}

function state({json}) {
  if (json === null) return card(null, empty('This entity does not exist. Ids are case-sensitive, and spaces count.'), goToId(type));
  const entity = fieldsOf(json);
  const timers = valuesOf(entity.timers).map(each => JSON.parse(each));
  return [
    entity.error ? failure(JSON.parse(entity.error)) : element('div.columns',
      card('State', tree(entity.state, 3)),
      element('div.stack',
        card('Details', element('dl.facts',
          element('dt', 'Class'), element('dd', className(JSON.parse(entity.class))),
          element('dt', 'Sequence number'), element('dd', entity.sequence_nr))),
        card('Timers', timers.length === 0 ? muted('None.') : element('dl.facts', timers.map(timer))))),
    card('Commands',
      command('Print the state', ['entity', type, id]),
      command('Replace the state', ['entity', type, id], ['--replace', 'state.json']),
      command('Delete the entity', ['entity', type, id], ['--delete']),
      command('Rebuild from events', ['rebuild', type, id]),
      muted('To replace the state, print it into state.json and edit that file. Each change is only previewed, until you confirm it with --yes.')),
  ];
}

function failure(reason) {
  return [
    card('This entity has failed', error(reason)),
    card('Last good state', later(get('last-good-state', {type, id}), ({json}) => json === null ? muted('None can be shown.') : tree(parse(json), 3))),
  ];
}

function timer(deadline) {
  const remaining = Date.parse(deadline) - Date.now();
  const relative = Number.isNaN(remaining) ? 'never' : remaining > 0 ? `in ${duration(remaining)}` : 'due';
  return [element('dt', element('time', deadline)), element('dd', relative)];
}

function events({lines, next}) {
  const rows = lines.map(line => {
    const {kind, time, class: name, tags = []} = JSON.parse(line);
    const exact = fieldsOf(line);
    return [exact.sequence_nr, element('time', time), [name && className(name), kind !== 'event' && muted(` ${kind}`)],
      kind === 'gap' ? muted('Events are missing here, because they are not retained (uitto.events.keep).') : exact[kind] && tree(exact[kind], 0),
      tags.join(', ')];
  });
  return [rows.length === 0 ? empty('No events.') : table(['#Number', 'Time', 'Event', 'Content', 'Tags'], rows), pager('skip', next)];
}
