/** Limits of the routes that take logs in a sender's own format. */

const MIB = 1024 * 1024;

export const INGEST_LIMITS = {
  /** Bytes of a body, before and after decompression. */
  bodyBytesMax: 32 * MIB,
  /** Total bytes of the records built from one body. Each record repeats its OTLP resource or Loki labels. */
  recordBytesMax: 256 * MIB,
  /** Bytes and values of one OTLP or Loki event, resource or label set. A larger one is rejected without being parsed. */
  eventBytesMax: 8 * MIB,
  eventValuesMax: MIB,
  /** Levels of arrays and maps in an OTLP value. */
  depthMax: 32,
  /** Size at which the pending records of a body are written. */
  batchBytesTarget: MIB,
  /** Partitions that one body writes to at a time. */
  batchPartitionsMax: 64,
  /** Rejected events that a response describes. All are counted. */
  errorsMax: 10,
  /** Actions of an Elasticsearch bulk request, each of which has a result in the response. */
  bulkItemsMax: 100_000,
  bulkActionBytesMax: 16 * 1024,
  /** Failed items whose result has a full reason. The others have only the error code. */
  bulkReasonsMax: 100,
} as const;
