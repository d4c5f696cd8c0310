/** Persists the node's access tokens. Backups omit them, because a restore would revive revoked ones. */
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { TokenEntry } from '@mendlog/core';
import { z } from 'zod';
import { TokenEntryShape } from '../../replication/protocol/token-schemas.js';
import { checkedJson, parseCheckedJson } from './checked-json.js';
import { writeDurably } from './durable-file.js';

const FILE = 'tokens.json';
const TokenFile = z.object({ tokens: TokenEntryShape.array() });
const LegacyFile = z.array(z.unknown()).transform((tokens) => ({ tokens }));

/** A corrupt file is reported, set aside and grants nothing; the node fetches the tokens from its peers. */
export function loadTokens(dataDir: string, onDamage: (what: string) => void): TokenEntry[] {
  const path = join(dataDir, FILE);
  if (!existsSync(path)) return [];
  const text = readFileSync(path, 'utf8');
  let tokens: TokenEntry[];
  try {
    ({ tokens } = TokenFile.parse(parseCheckedJson(FILE, text, LegacyFile)));
  } catch {
    mkdirSync(join(dataDir, 'set-aside'), { recursive: true });
    renameSync(path, join(dataDir, 'set-aside', FILE));
    onDamage(`${FILE} is corrupt and was set aside; the node fetches the tokens from its peers`);
    return [];
  }
  if (text.startsWith('[')) saveTokens(dataDir, tokens);
  return tokens;
}

export function saveTokens(dataDir: string, tokens: readonly TokenEntry[]): void {
  writeDurably(join(dataDir, FILE), checkedJson(FILE, { tokens }));
}

/** Writes the file in store format 8. */
export function saveLegacyTokens(dataDir: string, tokens: readonly TokenEntry[]): void {
  writeDurably(join(dataDir, FILE), `${JSON.stringify(tokens)}\n`);
}
