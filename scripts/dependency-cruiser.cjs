// Imports run one way, and never in a cycle. ARCHITECTURE.md has the same rules as a table.
//
// Each package lists what it may import; everything else is forbidden.
'use strict';

const npm = 'node_modules/(?!@mendlog)';
const own = (name) => `^packages/${name}/`;

function mayImport(name, allowed) {
  return {
    name: `imports-of-${name}`,
    comment: `${name} may import: ${[name, ...allowed].join(', ')}`,
    severity: 'error',
    from: { path: `^packages/${name}/src/` },
    to: { pathNot: [name, ...allowed].map((entry) => words[entry] ?? own(entry)) },
  };
}

/** Each folder may import only the folders listed before it. Files directly in `parent` may import any of them. */
function layers(parent, folders) {
  const rules = folders.map((folder, i) => ({
    name: `layer-${folder}`,
    comment: `${folder} may import: ${folders.slice(0, i).join(', ') || 'no other folder'}`,
    severity: 'error',
    from: { path: `^${parent}/${folder}/` },
    to: { path: `^${parent}/`, pathNot: `^${parent}/(${folders.slice(0, i + 1).join('|')})/` },
  }));
  const unlisted = {
    name: 'folder-without-a-layer',
    severity: 'error',
    from: {},
    to: { path: `^${parent}/(?!(${folders.join('|')})/)[^/]+/` },
  };
  return [...rules, unlisted];
}

/** The folders of each parent, in import order. */
const LAYERS = {
  'core/src': [
    'errors',
    'common',
    'digest',
    'record',
    'protocol',
    'ports',
    'quorum',
    'extensions',
    'cluster',
    'repair',
  ],
  'node/src': [
    'common',
    'settings',
    'protocol',
    'ports',
    'peers',
    'repair',
    'quorum',
    'cluster',
    'replica',
    'api',
    'extensions',
    'process',
  ],
  'node/src/repair': [
    'history',
    'copying',
    'hints',
    'anti-entropy',
    'recovery',
    'loss',
    'verification',
    'merkle-view',
  ],
  'node/src/api': ['access', 'overload', 'metrics', 'calls', 'http'],
  'storage/src': [
    'formats',
    'disk',
    'data-dir',
    'engine',
    'lmdb',
    'backup',
    'store',
    'salvage',
    'old-formats',
  ],
  'storage/src/engine': ['ports', 'tables', 'blocks', 'journal', 'indexes', 'writes', 'reads', 'maintenance'],
};

/** The production side of a port, which the simulator does not run. */
const SCAN_THREAD = '^packages/node/src/extensions/search/scan-thread';

/** The modules of the replica that extensions may import: helpers, as opposed to its running parts. */
const EXTENSION_LIBRARY = [
  '/peers/coordinator-of-partition\\.ts$',
  '/repair/(loss/merge-losses|verification/replica-readers)\\.ts$',
  '/quorum/(group-writer|hedged-calls|compare-and-set-register|request-coalescer|reroute-when-draining|route-writes)\\.ts$',
];

const words = {
  npm,
  'pure libraries': 'node_modules/(fastest-levenshtein|lru-cache)/',
  'node:*': '^node:|^[a-z0-9_/]+$',
};

module.exports = {
  forbidden: [
    { name: 'no-cycle', severity: 'error', from: {}, to: { circular: true } },
    { name: 'resolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
    mayImport('core', ['pure libraries']),
    mayImport('merkle', ['core', 'node:*']),
    mayImport('query', ['core', 'merkle', 'node:*']),
    mayImport('transport', ['core', 'npm', 'node:*']),
    mayImport('storage', ['core', 'query', 'merkle', 'transport', 'npm', 'node:*']),
    mayImport('engine', ['core', 'merkle', 'transport', 'storage']),
    mayImport('node', ['core', 'query', 'merkle', 'transport', 'storage', 'engine', 'npm', 'node:*']),
    mayImport('client', ['core', 'query', 'transport', 'node', 'npm', 'node:*']),
    mayImport('sim', [
      'core',
      'query',
      'merkle',
      'transport',
      'storage',
      'engine',
      'node',
      'client',
      'npm',
      'node:*',
    ]),
    mayImport('transfer', ['core', 'merkle', 'transport', 'storage', 'node', 'client', 'npm', 'node:*']),
    mayImport('cli', ['core', 'query', 'merkle', 'storage', 'node', 'client', 'transfer', 'npm', 'node:*']),
    mayImport('embedded', ['merkle', 'node', 'client']),
    mayImport('browser', ['core', 'query', 'node', 'npm']),
    mayImport('console', ['core', 'query', 'node', 'npm']),
    mayImport('testing', ['core', 'transport', 'storage', 'node', 'client', 'node:*']),
    mayImport('chaos', ['core', 'engine', 'node', 'client', 'sim', 'testing', 'transfer', 'node:*']),
    {
      name: 'queries-are-parsed-in-browsers',
      comment: 'Only the matcher of the query package needs Node.js.',
      severity: 'error',
      from: { path: '^packages/query/src/(index\\.ts|filters/|pipes/|search/)' },
      to: {
        path: '^(node:)?[a-z0-9_/]+$|^packages/merkle/|^packages/query/(wasm/|src/(load-matcher|matcher/matcher)\\.)',
      },
    },
    {
      name: 'clients-take-only-types-from-node',
      comment: 'An app that imports the client, and a page, must not load the server.',
      severity: 'error',
      from: { path: '^packages/(client|console|browser)/src/' },
      to: { path: own('node'), dependencyTypesNot: ['type-only'] },
    },
    ...Object.entries(LAYERS).flatMap(([parent, folders]) => layers(`packages/${parent}`, folders)),
    {
      name: 'only-process-imports-extensions',
      comment: 'The replica and the API work without any extension.',
      severity: 'error',
      from: { path: '^packages/node/src/(?!process/|extensions/)[^/]+/' },
      to: { path: '^packages/node/src/extensions/' },
    },
    {
      name: 'extensions-take-only-types-from-each-other',
      comment: 'An extension that needs another receives it as an argument, in process/extensions.ts.',
      severity: 'error',
      from: { path: '^packages/node/src/extensions/([^/]+)/' },
      to: {
        path: '^packages/node/src/extensions/',
        pathNot: '^packages/node/src/extensions/$1/',
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'extensions-use-the-replica-through-its-host',
      severity: 'error',
      from: { path: '^packages/node/src/extensions/' },
      to: { path: '^packages/node/src/replica/(?!extension-host)' },
    },
    {
      name: 'extensions-name-no-part-of-the-replica',
      comment: 'Name the part with Uses<>, from replica/extension-host.ts.',
      severity: 'error',
      from: { path: '^packages/node/src/extensions/' },
      to: { path: '^packages/node/src/(ports|peers|repair|quorum|cluster)/', pathNot: EXTENSION_LIBRARY },
    },
    {
      name: 'only-open-store-imports-old-formats',
      severity: 'error',
      from: {
        path: '^packages/[^/]+/src/',
        pathNot: '^packages/storage/src/(old-formats/|open-store\\.ts$)',
      },
      to: { path: '^packages/storage/[^/]+/old-formats/' },
    },
    {
      name: 'old-formats-load-on-demand',
      severity: 'error',
      from: { path: '^packages/storage/src/open-store\\.ts$' },
      to: { path: '/old-formats/', dependencyTypesNot: ['dynamic-import', 'type-only'] },
    },
    {
      name: 'engine-uses-only-ports',
      comment:
        'The simulator runs this code, so it reaches files, LMDB and the clock only through its ports.',
      severity: 'error',
      from: { path: '^packages/storage/src/engine/' },
      to: {
        path: '^(fs|worker_threads|timers)(/|$)|node_modules/lmdb/|/system-runtime\\.',
      },
    },
    {
      name: 'replication-uses-only-ports',
      comment: 'The simulator runs this code, so it reaches the outside world only through its ports.',
      severity: 'error',
      from: {
        path: '^packages/node/src/(protocol|ports|peers|repair|quorum|cluster|replica|extensions)/',
        // Ingest is only HTTP, which the simulator does not run.
        pathNot: [SCAN_THREAD, '^packages/node/src/extensions/ingest/'],
      },
      to: {
        path: [
          '^(fs|net|tls|http|https|os|child_process|worker_threads|timers)(/|$)',
          '/(lmdb|ws|threads)/|/(system-runtime|websocket|serve-websocket-upgrades)\\.',
          '^packages/storage/(?!src/formats/)',
          SCAN_THREAD,
        ],
      },
    },
    {
      name: 'zod-and-trpc-stop-at-the-shell',
      severity: 'error',
      from: {
        path: '^(packages|bench)/',
        pathNot: '^packages/(node|storage|transfer|client|transport|console|sim)/',
      },
      to: { path: 'node_modules/(zod|@trpc)/' },
    },
    {
      name: 'sources-import-no-tests-and-no-root-tools',
      severity: 'error',
      from: { path: '^packages/[^/]+/src/' },
      to: { path: '^(packages/[^/]+/test|tests|scripts|bench|examples)/' },
    },
    {
      name: 'sources-import-what-they-declare',
      severity: 'error',
      from: { path: '^packages/[^/]+/src/' },
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        dependencyTypesNot: ['type-only'],
      },
    },
  ],
  options: {
    doNotFollow: { path: ['node_modules', '^dist'] },
    exclude: { path: '\\.d\\.ts$' },
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'default', 'node'],
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.cjs'],
    },
    moduleSystems: ['es6', 'cjs'],
  },
};
