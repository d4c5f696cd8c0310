export interface Files {
  /** The size of each file. Later reads see the files that it has listed, and none that was deleted before. */
  list(): Map<string, number>;
  /** Returns fewer bytes if the file is missing, truncated or on a bad sector. */
  read(name: string, offset: number, length: number): Buffer;
  /** Creates or replaces a file and flushes its contents. Its name is durable only after `flushNames`. */
  create(name: string, chunks: readonly Uint8Array[]): Promise<void>;
  flushNames(): Promise<void>;
  /** Writes whole pages into an existing file, and resolves once they are flushed. One call at a time. */
  write(name: string, offset: number, chunks: readonly Uint8Array[]): Promise<void>;
  /** Creates the file if necessary, and flushes all of it and its name. */
  writeSync(name: string, offset: number, bytes: Uint8Array): void;
  /** Need not be durable. */
  truncate(name: string, bytes: number): Promise<void>;
  /** Does nothing if the file is missing. */
  remove(name: string): Promise<void>;
  freeBytes(): number;
  close(): void;
}
