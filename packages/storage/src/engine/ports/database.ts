/** The engine's database: tables of rows in bytewise key order, with atomic and durable commits. */

export interface StoredRow {
  readonly key: Buffer;
  readonly value: Buffer;
}

export interface RowChange {
  readonly table: string;
  readonly key: Buffer;
  /** Undefined deletes the row. */
  readonly value: Buffer | undefined;
}

export interface Database {
  /** All rows were intact when it opened. */
  readonly isVerified?: boolean;
  /** Keys were out of order when it opened, so a lookup may miss even an intact row. */
  readonly mayHideRows?: boolean;
  /** The next call may overwrite the result. */
  get(table: string, key: Buffer): Buffer | undefined;
  /** Starts at `from`, inclusive. The iteration must end in the same turn of the event loop. */
  keys(table: string, from: Buffer, direction: 1 | -1): Iterable<Buffer>;
  /** All rows in stored order, including those that a corrupt key hides from lookups. */
  rows(table: string): Iterable<StoredRow>;
  /**
   * Applies the changes in order. After a rejection none is visible, but after WRITE_TIMEOUT a crash may revive them
   * until another commit succeeds.
   */
  commit(changes: readonly RowChange[]): Promise<void>;
  /** Empties the tables in `cleared` first. */
  commitSync(changes: readonly RowChange[], cleared?: readonly string[]): void;
  close(): Promise<void>;
}
