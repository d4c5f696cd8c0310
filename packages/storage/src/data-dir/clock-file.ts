/**
 * Persists the node's last trusted time. If a node restarts alone with a clock that is days ahead, this is
 * its only way to notice. If the file is missing, as after a restore, the newest record's time is used.
 *
 * The file is not flushed: an older or missing time only retains records for longer.
 */

import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { checkedJson, parseCheckedJson } from './checked-json.ts';
import { PRIVATE_FILE } from './private-files.ts';

const FILE = 'clock.json';
const ClockFile = z.strictObject({ sureMs: z.number() });

export async function saveTrustedTime(dataDir: string, sureMs: number): Promise<void> {
  const path = join(dataDir, FILE);
  await writeFile(`${path}.new`, checkedJson(FILE, { sureMs }), { mode: PRIVATE_FILE });
  await rename(`${path}.new`, path);
}

export function loadTrustedTime(dataDir: string, onDamage: (what: string) => void): number | undefined {
  let text = '';
  try {
    text = readFileSync(join(dataDir, FILE), 'utf8');
    return ClockFile.parse(parseCheckedJson(FILE, text, ClockFile)).sureMs;
  } catch {
    // A power cut may leave it missing or empty.
    if (text !== '') onDamage(`${FILE} is corrupt and is ignored`);
    return undefined;
  }
}
