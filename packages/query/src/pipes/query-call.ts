/** The options and the result of `query`, which both clients share. */

export interface QueryPageOptions {
  /** The maximum number of rows. A page of records has 100 by default, and at most 1,000. */
  readonly limit?: number | undefined;
  /** The `next` of the previous page. */
  readonly cursor?: string | undefined;
  /** The zone of time buckets and of the query's dates, such as `Europe/Berlin`. Defaults to UTC. */
  readonly timeZone?: string | undefined;
}

export interface Confirmations {
  /** The replicas that were compared for every part of the result: as many as the consistency level requires. */
  readonly confirmed: number;
  /** All replicas of the partition, including those that are down. */
  readonly total: number;
}

/** The result of `client.query()`. */
export interface QueryResult<Row = Record<string, unknown>> {
  /** The rows of this page. Integers beyond 2^53 are strings, so that they keep their digits. */
  readonly rows: Row[];
  /** Pass it as `cursor` to get the next page. Absent on the last page. */
  readonly next?: string | undefined;
  /** Approximations in the result, and likely mistakes in the query. */
  readonly warnings?: readonly string[] | undefined;
  /** Those warnings that show that the result is not what was meant, such as a named partition that does not exist. */
  readonly mistakes?: readonly string[] | undefined;
  /** The partitions that match and exist. */
  readonly partitions: readonly string[];
  /** The replica counts of the partition with the fewest confirmations. Absent if no partition matches. */
  readonly replicas?: Confirmations | undefined;
}
