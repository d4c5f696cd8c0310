/** libuv's thread pool, which a node shares with its application. */
export interface ThreadPool {
  isFull(): boolean;
  /** Whether the pool is full, and no write of this node is known to be waiting for the disk itself. */
  mayDelayWrites(): boolean;
  /** Calls `onChange` when the pool becomes full or has free threads again. Returns a function that stops watching. */
  watch(onChange: (isFull: boolean) => void): () => void;
}
