// What the API reference covers, and in which order.

/**
 * One page per entry point of the package. An export of several entry points is described on the first of their pages.
 * `main` lists the exports that lead the page; the others follow by name.
 */
export const ENTRY_POINTS = [
  {
    module: 'mendlog/client',
    page: 'client.md',
    source: 'client/src/index.ts',
    title: 'Client',
    purpose:
      'Reads, writes and administers a cluster from Node.js. The [client guide](../client.md) has examples.',
    main: [
      'createClient',
      'ClientOptions',
      'Client',
      'Partition',
      'RetentionAdmin',
      'ConsumerAdmin',
      'ClusterAdmin',
      'MendlogError',
    ],
  },
  {
    module: 'mendlog',
    page: 'node.md',
    source: 'embedded/src/mendlog.ts',
    title: 'Node and gateway',
    purpose: 'Runs a node or a gateway inside your program. The [quickstart](../quickstart.md) has examples.',
    main: [
      'createNode',
      'NodeOptions',
      'LoneNodeOptions',
      'MendlogNode',
      'createGateway',
      'GatewayOptions',
      'Gateway',
    ],
  },
  {
    module: 'mendlog/browser',
    page: 'browser.md',
    source: 'browser/src/index.ts',
    title: 'Browser client',
    purpose:
      'Reads and writes JSON values from a web page. See the [client guide](../client.md#browser-client).',
    main: ['createClient', 'ClientOptions', 'BrowserClient', 'BrowserPartition'],
  },
  {
    module: 'mendlog/pino',
    page: 'pino.md',
    source: 'client/src/pino/index.ts',
    title: 'Transport for pino',
    purpose: 'Sends the lines of a pino logger to a cluster. The [guide to logs](../logs.md) has examples.',
    main: ['pinoTransport', 'PinoTransportOptions'],
  },
  {
    module: 'mendlog/transfer',
    page: 'transfer.md',
    source: 'transfer/src/index.ts',
    title: 'Cluster backups and mirrors',
    purpose:
      'Copies data out of and into a running cluster. See [backups](../backup.md) and [mirrors](../mirrors.md).',
    main: ['backupCluster', 'restoreCluster', 'mirror'],
  },
  {
    module: 'mendlog/backup',
    page: 'backup.md',
    source: 'transfer/src/offline/index.ts',
    title: 'Node backups',
    purpose:
      'Verifies and restores the backup of a single node, and exports or imports its partitions. See [backups](../backup.md).',
    main: ['verifyBackup', 'restoreBackup'],
  },
  {
    module: 'mendlog/testing',
    page: 'testing.md',
    source: 'testing/src/index.ts',
    title: 'Test cluster',
    purpose: 'Starts a cluster for your tests, in which you can kill, pause and isolate nodes.',
    main: ['startCluster', 'ClusterOptions', 'TestCluster'],
  },
  {
    module: 'mendlog/engine',
    page: 'engine.md',
    source: 'engine/src/index.ts',
    title: 'Storage engines',
    purpose:
      'Defines and tests the interface of a custom storage engine. The [guide to engines](../engines.md) explains its terms.',
    main: ['MemoryStore', 'storeConformance', 'StoreEngine', 'StoreDisk'],
  },
];

/** The server's building blocks and the types of its routes, mostly inferred by zod and tRPC. They are only named. */
export const LOW_LEVEL = new Set(
  `ApiServer ApiServerOptions AppRouter AppRouterError clusterSecret ConsumerState createApiServer Described DEVELOPMENT_SECRET
  DigestKernel Disks Health HintStats Jobs JobsQuery Layout Loaded MembershipNote MembershipRequest NewTokenInput NodeCalls
  DemoAction DemoState LastRecords LastRecordsRequest
  MemoryDisk parseListen Partitions PeerService peerToken Preview Processes ReadOutcome SearchPage Segment Segments
  MerkleTreePair Service Summary TailEvent TokenFacts Trigger`.split(/\s+/),
);

/** The methods of these take the store's internal types, which get no sections of their own. */
export const STORAGE_PORTS = new Set(['ImportingStore', 'NodeNotes']);

/** These refer to the long type that they are derived from, instead of repeating its members. */
export const DERIVED = new Set([
  'LoneNodeOptions',
  'TestNodeOptions',
  'ClusterOptions',
  'MemoryStore',
  'ImportingStore',
  'MemberStore',
]);

/** Applications get instances of the other classes from a function or property. */
export const CONSTRUCTED = new Set(['MendlogError', 'MemoryStore']);
