/** Protocol limits. Each is checked where input enters, and exceeding one is an error with a code. */

const KIB = 1024;
const MIB = 1024 * KIB;

export const LIMITS = {
  /** Bytes of one value. */
  valueBytesMax: MIB,
  /** Bytes of a put key, in UTF-8. */
  keyBytesMax: KIB,
  /** Characters in a partition name. Names are ASCII, so this is also bytes. */
  partitionNameMax: 200,
  /** The name of a serial partition's companion can be longer. */
  storedNameMax: 215,
  /** Records per request or page. */
  batchRecordsMax: 4096,
  /** Groups (one partition each) per request. */
  batchGroupsMax: 4096,
  /** Size at which a sender closes a batch. A single large value may exceed it. */
  batchBytesTarget: 256 * KIB,
  /** Bytes of one message on a connection. */
  messageBytesMax: 8 * MIB,
  /** Bytes in flight between two nodes before their link is measured: about as many as TCP begins with. */
  firstWindowBytes: 16 * KIB,
  /** Bytes of one REST or JSON body: a value in base64 and its envelope. */
  jsonBodyBytesMax: 2 * MIB,
  /** Bytes waiting in a node's or a client's write queue. */
  writeQueueBytesMax: 64 * MIB,
  /** Calls queued in a client per node, counted separately for record and key calls. */
  clientQueueMax: 262_144,
  /** Groups waiting in a node's write queue, however small. */
  writeQueueGroupsMax: 65_536,
  /** A node's queue rejects new requests while its oldest entry has waited longer than this. */
  queueWaitMsMax: 500,
  /** Outstanding key reads in a node or client. */
  readQueueMax: 65_536,
  /** Bytes of keys and partition names in a node's read queue. */
  readQueueBytesMax: 16 * MIB,
  /** Concurrent key read rounds. */
  readRoundsMax: 16,
  /** Concurrent key read rounds, including those waiting for a slow replica. */
  unansweredReadRoundsMax: 256,
  /** Outstanding range reads in a node. */
  rangeReadsMax: 4096,
  /** IDs in a call that reads several partitions. Each may be a record of the largest size. */
  sharedReadsMax: 16,
  /** Each time this passes without enough responses, a range read is also sent to one more replica. */
  rangeReadCheckMs: 50,
  /** Binary client connections per node. */
  connectionsMax: 1024,
  /** Connections from other nodes and gateways. Clients cannot use these slots. */
  peerConnectionsMax: 1024,
  /** Outstanding requests per connection. */
  connectionRequestsMax: 4096,
  /** Concurrent calls per process, across all connections. */
  nodeCallsMax: 16_384,
  /** Total request bytes of a process's concurrent calls. */
  nodeCallBytesMax: 256 * MIB,
  /**
   * Values (numbers, strings and so on) in the input of a client's call. A value of one byte on the wire can take a
   * hundred once decoded.
   */
  inputValuesMax: 16_384,
  /** Concurrent queries per process whose response can be large. Others wait. */
  largeQueriesMax: 16,
  /** How long a query waits for a slot under `largeQueriesMax` before it is rejected. */
  largeQueryWaitMsMax: 2000,
  /** Bytes of unsent JSON responses per process. One connection may hold half. */
  jsonResponseBytesMax: 64 * MIB,
  /** Bytes of unsent responses on all binary client connections of a process. */
  binaryResponseBytesMax: 256 * MIB,
  /** Bytes of outstanding requests per connection. */
  connectionBytesMax: 64 * MIB,
  /** Bytes sent but not yet consumed per subscription. A single large item may exceed it. */
  subscriptionBytesMax: MIB,
  /** Bytes of the record pages that the tails of one process buffer. Beyond it, a tail keeps only its cursor. */
  tailPageBytesMax: 128 * MIB,
  /** Concurrent group commits per coordinator. */
  groupCommitsMax: 2,
  /** Concurrent group commits, including slow ones that still wait for their quorum or for the local disk. */
  unansweredCommitsMax: 256,
  /**
   * Finished group commits that one replica has yet to respond to, and their bytes. Beyond either limit, further writes
   * for that replica are stored as hints.
   */
  backlogCommitsMax: 1024,
  backlogBytesMax: 32 * MIB,
  /** Bytes of records kept in hints for partitions the node does not replicate; one copy per target. */
  carriedBytesMax: 256 * MIB,
  /** Small hints for a node that is down are merged once this many have accumulated. */
  joinedHintsMax: 128,
  /** Appends with idempotency keys per request, and the size of values above which a request shares no call. */
  keyedAppendsMax: 256,
  keyedValueBytesMax: 4 * KIB,
  /** Writes to serial partitions per request, and their conditions in total. */
  conditionalWritesMax: 256,
  conditionsMax: 1024,
  /** Versions that one condition lists, as in an `If-Match` header. */
  conditionVersionsMax: 64,
  /** Serial partitions that a node owns at once. An idle one makes room for another. */
  serialOwnersMax: 10_000,
  /** Versions per request to erase. */
  erasedVersionsMax: 1000,
  /** Retention rules of a cluster. */
  retentionRulesMax: 256,
  /** Partitions with explicit options. */
  catalogEntriesMax: 131_072,
  /** Consumers per cluster, and per partition. */
  consumersMax: 10_000,
  partitionConsumersMax: 100,
  /** Valid tokens per cluster. */
  tokensMax: 4096,
  /** Valid tokens derived from one token, so that it cannot use up the cluster's limit. */
  tokensOfOneMax: 100,
  /** Tokens per cluster, including ended ones, which are remembered until a day after their expiry. */
  tokenEntriesMax: 16_384,
  /** Tokens derived from one token, including ended ones. */
  tokenEntriesOfOneMax: 4096,
  /** Requests that may wait while an access token is looked up on a majority of the nodes. */
  tokenLookupsMax: 4096,
  /** Arrival listeners per store. Each is called on every commit. */
  arrivalListenersMax: 1024,
  /** Ranges of delivered versions that a running tail remembers, to skip them after a failover. */
  deliveredRunsMax: 1024,
  /** The processes that share one consumer of a pattern. */
  patternWorkersMax: 1000,
  /** Trimmed append keys remembered per partition, to deduplicate retries. */
  trimmedAppendsMax: 65_536,
  /** Trimmed retries remembered per partition, so earlier attempts on a down replica stay superseded. */
  retriedAppendsMax: 8192,
  /** Records removed per trim step. */
  trimStepRecords: 1000,
  /** Records per page when streaming a range to a replica. Writes wait while a page is read or stored. */
  fillPageRecords: 512,
  /** Records of a partition that repair may send as one snapshot. At most `batchRecordsMax`. */
  snapshotRecordsMax: 4096,
  /** Records that a missing range must have to be streamed. A smaller one is left to an anti-entropy session. */
  streamedRecordsMin: 1000,
  /** Ranges per read. */
  rangesMax: 1024,
  /** Partitions that one search covers. */
  searchPartitionsMax: 20_000,
  /** The partitions whose sizes a node exports as metrics. */
  largestPartitionsMax: 1000,
  /** Hits per page of a search. */
  searchPageRecordsMax: 1000,
  /** Size at which a page of hits ends. Its last record may exceed it. */
  searchPageBytesMax: 2 * MIB,
  /** Searches that a node coordinates at once, and those that may wait in its queue. */
  searchesMax: 16,
  searchesWaitingMax: 64,
  /** Segments that a replica filters per part of a request, and per request. */
  searchSegmentsMax: 64,
  searchBatchSegmentsMax: 512,
  /** Segments whose digests a search holds at once. */
  searchPassSegmentsMax: 32_768,
  /**
   * Outlines (a replica's digest rows for a searched range) per request, and the response size at which the remaining
   * ones are left to the next request.
   */
  searchOutlinesMax: 128,
  searchOutlineBytesMax: MIB,
  /** Entries in each of a node's two caches of event times: one for segments, and one for larger ranges. */
  searchTimesCachedMax: 65_536,
  /** Digest rows per message. */
  rowsMax: 65_536,
  /** Differing segments resolved per round of an anti-entropy session. */
  sessionSegmentsMax: 4096,
  /** Compare-and-transfer rounds per session. The remainder is left to the next session. */
  sessionRoundsMax: 4,
  /** Records identified by counter and hash prefix per call. */
  recordItemsMax: 1024,
  /** Symbols per sketch. Larger differences fall back to listing. */
  sketchSymbolsMax: 4096,
  /** Records per sketch on either replica. Larger ranges fall back to listing. */
  sketchRecordsMax: 32_768,
  /** How far a counter may be ahead of the highest one a replica has seen. */
  counterJumpMax: 2 ** 40,
  /** How far the counter that a client claims to have seen may be ahead of the coordinator's. */
  floorJumpMax: 2 ** 32,
  /**
   * How far a partition's head may be above the highest counter that a client has seen. Beyond that, the client's put
   * is rejected and resent (quorum/writes/head-limit.ts).
   */
  headMargin: 65_536,
  /**
   * How far clients with access tokens may advance a partition's counter by claiming to have seen a higher one: in one
   * burst, and per second after that.
   */
  tokenFloorJumpMax: 2 ** 24,
  tokenFloorJumpPerSecondMax: 2 ** 20,
} as const;
