'use strict';
// Displays openapi.json. Text from the document is only ever inserted as text nodes. The API key is not stored.

const byId = id => document.getElementById(id);
let api;

function element(tag, ...children) {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

function resolve(node) {
  return node.$ref ? node.$ref.split('/').slice(1).reduce((parent, key) => parent[key], api) : node;
}

function typeName(reference) {
  const schema = resolve(reference);
  if (schema.anyOf) return [...new Set(schema.anyOf.map(typeName))].join(' or ');
  const name = schema.type === 'array' ? `array of ${typeName(schema.items)}` : schema.type ?? 'any';
  return schema.format === 'binary' ? 'bytes' : name + (schema.nullable ? ' or null' : '');
}

function notes(schema) {
  const rules = ['default', 'enum', 'minimum', 'maximum', 'minItems', 'maxItems', 'maxLength', 'pattern']
    .filter(key => key in schema).map(key => `${key}: ${JSON.stringify(schema[key])}`);
  return [schema.description ?? '', rules.join(', ')].join(' ');
}

// Returns the table rows of a value and of everything that it contains.
function rows(name, reference, required) {
  const schema = resolve(reference);
  const cells = [name || '(body)', typeName(schema), required ? 'required' : '', notes(schema)];
  const own = !name && schema.properties ? [] : [element('tr', ...cells.map(text => element('td', text)))];
  return [...own, ...nestedRows(name, schema)];
}

function nestedRows(name, reference) {
  const schema = resolve(reference);
  if (schema.items) return nestedRows(`${name}[]`, schema.items);
  if (schema.anyOf) return schema.anyOf.flatMap(alternative => nestedRows(name, alternative));
  if (schema.additionalProperties) return rows(`${name}.*`, schema.additionalProperties, false);
  return Object.entries(schema.properties ?? {})
    .flatMap(([key, value]) => rows(name ? `${name}.${key}` : key, value, schema.required?.includes(key)));
}

function example(reference) {
  const schema = resolve(reference);
  if ('example' in schema) return schema.example;
  if (schema.anyOf) return example(schema.anyOf[0]);
  if (schema.items) return [example(schema.items)];
  if (schema.type !== 'object') return {string: '', boolean: false}[schema.type] ?? 0;
  return Object.fromEntries(Object.entries(schema.properties ?? {})
    .filter(([key, value]) => schema.required?.includes(key) || 'example' in resolve(value))
    .map(([key, value]) => [key, example(value)]));
}

function bodies(title, content = {}) {
  return Object.entries(content).flatMap(([type, {schema}]) =>
    [element('h3', `${title}: ${type}`), element('table', ...rows('', schema, false))]);
}

function describe(operation) {
  const parts = [element('p', operation.description ?? '')];
  for (const location of ['path', 'query', 'header']) {
    const found = (operation.parameters ?? []).filter(parameter => parameter.in === location);
    if (found.length === 0) continue;
    parts.push(element('h3', `Parameters in the ${location}`),
      element('table', ...found.flatMap(({name, schema, required}) => rows(name, schema, required))));
  }
  const request = operation.requestBody?.content;
  parts.push(...bodies('Request', request));
  const json = request?.['application/json'];
  if (json) parts.push(element('pre', JSON.stringify(example(json.schema), null, 2)));
  const statuses = Object.entries(operation.responses)
    .map(([status, response]) => element('tr', element('td', status), element('td', resolve(response).description)));
  return [...parts, ...bodies('Response', operation.responses[200].content),
    ...bodies('Error', resolve(operation.responses.default ?? {}).content),
    element('h3', 'Statuses'), element('table', ...statuses)];
}

function render() {
  const sections = new Map(api.tags.map(({name, description}) =>
    [name, element('section', element('h2', name), element('p', description))]));
  for (const [path, operations] of Object.entries(api.paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      const route = element('details',
        element('summary', element('code', `${method.toUpperCase()} ${path}`), ' ', operation.summary));
      route.addEventListener('toggle', () => route.append(...describe(operation)), {once: true});
      sections.get(operation.tags[0]).append(route);
    }
  }
  byId('routes').replaceChildren(...sections.values());
  byId('status').textContent = `Version ${api.info.version}. ${api.info.description}`;
  byId('filter').hidden = false;
}

async function load() {
  const key = byId('key').value;
  try {
    // Without credentials, a 401 does not open the browser's own password dialog.
    const response = await fetch('openapi.json', {credentials: 'omit', headers: key ? {Authorization: `Bearer ${key}`} : {}});
    byId('login').hidden = response.status !== 401;
    if (response.status === 401) {
      byId('status').textContent = key ? 'The API key is wrong.' : 'This server requires an API key.';
      return;
    }
    if (!response.ok) throw new Error(`status ${response.status}`);
    api = await response.json();
    render();
  } catch (failure) {
    byId('status').textContent = `Cannot load openapi.json: ${failure.message}`;
  }
}

byId('login').addEventListener('submit', event => {
  event.preventDefault();
  load();
});
byId('filter').addEventListener('input', ({target}) => {
  for (const section of byId('routes').children) {
    const routes = [...section.querySelectorAll('details')];
    for (const route of routes) route.hidden = !route.firstChild.textContent.toLowerCase().includes(target.value.toLowerCase());
    section.hidden = routes.every(route => route.hidden);
  }
});
load();
