/**
 * The libraries that are built into dist/, with their types, instead of being installed beside it. tRPC would
 * bring the TypeScript compiler as a peer, and zod's hundred modules are slow to load.
 */
export const INLINED_PACKAGES = ['@trpc/server', 'zod'];
