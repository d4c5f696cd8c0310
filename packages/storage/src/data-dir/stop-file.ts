/**
 * stopped.json says what a store held when it was closed, and exists only until it opens again. If the store is
 * damaged meanwhile, it tells whether anything is missing, and what. A store can do without it.
 */

import { existsSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { HeldPartitionsShape } from '../formats/loss-schemas.ts';
import { checkedJson, readCheckedJson } from './checked-json.ts';
import { flushFolder } from './durable-file.ts';
import { PRIVATE_FILE } from './private-files.ts';

const FILE = 'stopped.json';

const Content = z.object({
  format: z.literal(1),
  logId: z.string().optional(),
  /** The journal's salt (its random identifier), and the sequence number of its last commit. */
  salt: z.number(),
  sequence: z.number(),
  atMs: z.number(),
  held: HeldPartitionsShape,
});
export type CleanStop = Omit<z.infer<typeof Content>, 'format'>;

/** Reads stopped.json. Returns undefined if the file is missing or corrupt. */
export function readCleanStop(dataDir: string): CleanStop | undefined {
  return readCheckedJson(dataDir, FILE, Content);
}

/** Writes stopped.json. Never rejects. The file needs no flush, since a torn file counts as missing. */
export async function writeCleanStop(dataDir: string, stop: CleanStop): Promise<void> {
  await writeFile(join(dataDir, FILE), checkedJson(FILE, { format: 1, ...stop }), {
    mode: PRIVATE_FILE,
  }).catch(() => {});
}

/** Durably deletes stopped.json. Call it before the store accepts a write. */
export function forgetCleanStop(dataDir: string): void {
  if (!existsSync(join(dataDir, FILE))) return;
  rmSync(join(dataDir, FILE));
  flushFolder(dataDir);
}
