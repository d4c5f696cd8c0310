/**
 * The last time of which a node was sure, in a file of its data folder: when it starts again with a clock that is days ahead,
 * nothing else tells it so while it is alone. Where there is none, as after a backup was restored, the newest record tells.
 *
 * Not flushed: an older time, and none, keep records longer.
 */

import { readFileSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { checkedJson, parseCheckedJson } from './checked-json.js';

const FILE = 'clock.json';
const ClockFile = z.strictObject({ sureMs: z.number() });

export async function keepTime(dataDir: string, sureMs: number): Promise<void> {
  const path = join(dataDir, FILE);
  await writeFile(`${path}.new`, checkedJson(FILE, { sureMs }));
  await rename(`${path}.new`, path);
}

export function timeInFolder(dataDir: string, onDamage: (what: string) => void): number | undefined {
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
