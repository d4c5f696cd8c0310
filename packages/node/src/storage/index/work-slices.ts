/** Work that yields to let other tasks run. LMDB's buffers must not be kept across a yield. */
export type Cooperative<Result = void> = Generator<void, Result, undefined>;

/** Individual record lookups between two yields: a few milliseconds. */
export const PIECE_RECORDS = 1024;

export function atOnce(work: Cooperative): void {
  for (const _ of work);
}
