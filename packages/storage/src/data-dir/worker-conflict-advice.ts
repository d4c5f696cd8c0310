/** Advice for a worker whose port or data directory is taken: its siblings run the same code. */
export const WORKER_REMEDY =
  'workers of node:cluster or PM2 cannot share a node: give each its own id, dataDir and listen, or run the node in one process and call createClient in the workers';
