// Renders the API reference: an index, and a page per entry point.
import fs from 'node:fs';
import { NODE_SETTINGS } from '../../packages/node/src/settings/node-settings.ts';
import { SERVER_SETTINGS } from '../../packages/node/src/settings/server-settings.ts';
import { ENTRY_POINTS, LOW_LEVEL, STORAGE_PORTS } from './entry-points.mjs';
import { anchorOf, blocks, code, fenced, prose, sentence } from './markdown.mjs';
import { exportsOf, nameOf, readSymbol } from './read-types.mjs';

const INTRODUCTION = `# API reference

Most programs start a node with [\`createNode()\`](node.md#createnode) or connect to a cluster with
[\`createClient()\`](client.md#createclient), and then read and write a [\`Partition\`](client.md#partition). You can import
both functions from \`mendlog\`.

Calls fail with an [error code](../errors.md), such as \`UNAVAILABLE\`. Options that end in \`Ms\` are in
milliseconds. The [command line](cli.md) and the [REST API](../rest.md) have their own references.`;

/** The tables of settings supply the defaults of these options, and the descriptions that their comments lack. */
const SETTINGS = {
  NodeOptions: NODE_SETTINGS,
  GatewayOptions: SERVER_SETTINGS,
  LimitOptions: SERVER_SETTINGS.limits,
};

const byName = (a, b) => a.name.localeCompare(b.name, 'en');
const titleOf = ({ name, kind }) => (kind === 'function' ? `${name}()` : name);

function referencesOf({ references = [], definitions = [], properties = [], methods = [] }) {
  return [...references, ...[...definitions, ...properties, ...methods].flatMap(referencesOf)];
}

/** Assigns each export to a page, and then each type that an export needs but the package does not export. */
function collectItems() {
  const items = new Map();
  const add = (symbol, page, isExported) => {
    if (!items.has(symbol) && !LOW_LEVEL.has(symbol.name))
      items.set(symbol, { ...readSymbol(symbol), page, isExported });
  };
  for (const entryPoint of ENTRY_POINTS)
    for (const symbol of exportsOf(entryPoint)) add(symbol, entryPoint.page, true);
  // The loop also visits the items that it adds.
  for (const item of items.values())
    if (!STORAGE_PORTS.has(item.name)) for (const symbol of referencesOf(item)) add(symbol, item.page, false);
  return items;
}

const items = collectItems();
const urlOf = (item, from, title = item.name) => `${item.page === from ? '' : item.page}#${anchorOf(title)}`;
const linkTo = (item, from) => `[${code(titleOf(item))}](${urlOf(item, from)})`;
const itemsFor = (symbols) => [...new Set(symbols)].flatMap((symbol) => items.get(symbol) ?? []);

function seeAlso(targets, page) {
  return targets.length > 0 && `See ${targets.map((target) => linkTo(target, page)).join(', ')}.`;
}

function propertyList(properties, page, settings) {
  const entries = properties.map((property) => {
    const setting = settings?.[property.name];
    const fallback = setting?.schema?.parse(undefined);
    const [target, ...others] = itemsFor(property.references);
    const facts = [target ? `[${code(property.text)}](${urlOf(target, page)})` : code(property.text)];
    if (fallback !== undefined)
      facts.push(`default ${code(typeof fallback === 'string' ? `'${fallback}'` : fallback)}`);
    else if (property.isOptional) facts.push('optional');
    const comment = prose(property.comment || sentence(setting?.meaning ?? ''));
    const lines = [
      `- **${code(property.name)}** (${facts.join(', ')})${comment && `: ${comment}`}`,
      seeAlso(others, page),
      propertyList(property.properties, page, setting),
    ];
    return lines.filter(Boolean).join('\n').replaceAll('\n', '\n  ');
  });
  return entries.join('\n');
}

function description({ definitions, comment }, page) {
  return [
    definitions.length > 0 && fenced('ts', definitions.map(({ text }) => text).join('\n')),
    prose(comment),
    seeAlso(itemsFor(definitions.flatMap(referencesOf)), page),
  ];
}

function section(item, heading) {
  return [
    `${heading} ${titleOf(item)}`,
    description(item, item.page),
    !item.isExported && 'The package does not export this type by name.',
    item.isDisposable && 'If you declare it with `await using`, it is closed at the end of the block.',
    propertyList(item.properties, item.page, SETTINGS[item.name]),
    item.methods.map((method) => [
      `${heading}# ${item.name}.${method.name}()`,
      description(method, item.page),
    ]),
  ];
}

/** Splits a page into its main exports, functions and constants, and the remaining types. */
function partsOf({ page, main }) {
  const all = [...items.values()].filter((item) => item.page === page).sort(byName);
  const first = main.map((name) => {
    const item = all.find((one) => one.name === name);
    if (item === undefined) throw new Error(`${page} has no export ${name}: update entry-points.mjs`);
    return item;
  });
  const rest = all.filter((item) => !first.includes(item));
  return {
    leading: [...first, ...rest.filter(({ kind }) => kind !== 'type')],
    types: rest.filter(({ kind }) => kind === 'type'),
  };
}

function contents(entryPoint, from) {
  const { leading, types } = partsOf(entryPoint);
  const lines = leading.map((item) => {
    const methods = item.methods.map(
      ({ name }) => `\n  [${code(name)}](${urlOf(item, from, `${item.name}.${name}`)})`,
    );
    return `- ${linkTo(item, from)}${methods.length > 0 ? ':' : ''}${methods.join(',')}`;
  });
  if (types.length > 0) lines.push(`- [Types](${urlOf(entryPoint, from, 'Types')})`);
  return lines.join('\n');
}

/** Names what an entry point exports, but another page describes. */
function reexports(entryPoint) {
  const symbols = exportsOf(entryPoint);
  return ENTRY_POINTS.filter((other) => other !== entryPoint).map((other) => {
    if (exportsOf(other).every((symbol) => symbols.includes(symbol)))
      return `This entry point also exports everything in [${code(other.module)}](${other.page}).`;
    const shared = itemsFor(symbols)
      .filter(({ page }) => page === other.page)
      .sort(byName);
    return (
      shared.length > 0 && `This entry point also exports ${shared.map((item) => linkTo(item)).join(', ')}.`
    );
  });
}

function entryPage(entryPoint) {
  const { leading, types } = partsOf(entryPoint);
  const lowLevel = exportsOf(entryPoint)
    .filter((symbol) => !items.has(symbol))
    .sort(byName);
  return blocks(
    `# ${entryPoint.title}: ${code(entryPoint.module)}`,
    `${entryPoint.purpose}\nThe [API index](api.md) lists the other entry points.`,
    reexports(entryPoint),
    contents(entryPoint, entryPoint.page),
    leading.map((item) => section(item, '##')),
    types.length > 0 && ['## Types', types.map((item) => section(item, '###'))],
    lowLevel.length > 0 && [
      '## Low-level exports',
      'These are the building blocks of the server, and the types of its [routes](../rest.md). Applications rarely need\nthem, except for `AppRouter`, which types a tRPC client.',
      `${lowLevel.map((symbol) => code(nameOf(symbol))).join(', ')}.`,
    ],
  );
}

function checkEntryPoints() {
  const manifest = JSON.parse(fs.readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
  for (const subpath of Object.keys(manifest.exports)) {
    const name = manifest.name + subpath.slice(1);
    if (subpath !== './package.json' && !ENTRY_POINTS.some(({ module }) => module === name))
      throw new Error(`${name} has no reference page: add it to entry-points.mjs`);
  }
}

/** Returns pairs of a file name and its text. */
export function apiPages() {
  checkEntryPoints();
  const index = ENTRY_POINTS.map((entryPoint) => [
    `## ${entryPoint.title}`,
    `[${code(entryPoint.module)}](${entryPoint.page}): ${entryPoint.purpose}`,
    contents(entryPoint, 'api.md'),
  ]);
  return [
    ['api.md', blocks(INTRODUCTION, index)],
    ...ENTRY_POINTS.map((entryPoint) => [entryPoint.page, entryPage(entryPoint)]),
  ];
}
