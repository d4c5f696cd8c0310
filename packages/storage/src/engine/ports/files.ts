export interface Files {
  /**
   * Returns the size of each file, by name. Later reads see the listed files, and no file that was deleted before the
   * call.
   */
  list(): Map<string, number>;
  /** Reads part of a file. Returns fewer bytes if the file is missing, truncated or on a bad sector. */
  read(name: string, offset: number, length: number): Buffer;
  /** Creates or replaces a file and flushes its contents. Its name is durable only after `flushNames`. */
  create(name: string, chunks: readonly Uint8Array[]): Promise<void>;
  flushNames(): Promise<void>;
  /** Writes whole pages into an existing file, and resolves once they are flushed. One call at a time. */
  write(name: string, offset: number, chunks: readonly Uint8Array[]): Promise<void>;
  /** Writes into a file, creating it if necessary, and flushes the whole file and its directory entry. */
  writeSync(name: string, offset: number, bytes: Uint8Array): void;
  /** Truncates a file. The change need not be durable. */
  truncate(name: string, bytes: number): Promise<void>;
  /** Deletes a file, if it exists. */
  remove(name: string): Promise<void>;
  freeBytes(): number;
  close(): void;
}
