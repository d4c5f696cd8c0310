/** Work that yields wherever others may have their turn. What LMDB has handed out is not kept across that. */
export type Cooperative<Result = void> = Generator<void, Result, undefined>;

/** Records that are looked up one by one between two yields: some milliseconds. */
export const PIECE_RECORDS = 1024;

export function atOnce(work: Cooperative): void {
  for (const _ of work);
}
