/** Persists the node's access tokens. */
import { existsSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { TokenEntry } from '@mendlog/core/cluster';
import { z } from 'zod';
import { TokenEntryShape } from '../formats/token-schemas.ts';
import { checkedJson, parseCheckedJson } from './checked-json.ts';
import { writeDurably } from './durable-file.ts';
import { makePrivateFolder } from './private-files.ts';

const TOKENS_FILE = 'tokens.json';
const TokenFile = z.object({ tokens: TokenEntryShape.array(), isPartial: z.boolean().default(false) });
const LegacyFile = z.array(z.unknown()).transform((tokens) => ({ tokens }));

export interface StoredTokens {
  readonly tokens: readonly TokenEntry[];
  /** Whether tokens were lost, and have not all been fetched from the peers yet. */
  readonly isPartial: boolean;
}

/**
 * Loads the access tokens. A corrupt file is reported, moved to `set-aside/` and grants nothing; the node then fetches
 * the tokens from its peers.
 */
export function loadTokens(dataDir: string, onDamage: (what: string) => void): StoredTokens {
  const path = join(dataDir, TOKENS_FILE);
  const setAside = join(dataDir, 'set-aside', TOKENS_FILE);
  if (!existsSync(path)) return { tokens: [], isPartial: existsSync(setAside) };
  const text = readFileSync(path, 'utf8');
  const stored = parsed(text);
  if (stored === undefined) {
    makePrivateFolder(join(dataDir, 'set-aside'));
    renameSync(path, setAside);
    onDamage(`${TOKENS_FILE} is corrupt and was set aside; the node fetches the tokens from its peers`);
    return { tokens: [], isPartial: true };
  }
  if (text.startsWith('[')) saveTokens(dataDir, stored);
  return stored;
}

/** Reads the access tokens without changing any file. Returns undefined if the file is missing or corrupt. */
export function peekTokens(dataDir: string): StoredTokens | undefined {
  const path = join(dataDir, TOKENS_FILE);
  return existsSync(path) ? parsed(readFileSync(path, 'utf8')) : undefined;
}

function parsed(text: string): StoredTokens | undefined {
  try {
    return TokenFile.parse(parseCheckedJson(TOKENS_FILE, text, LegacyFile));
  } catch {
    return undefined;
  }
}

export function saveTokens(dataDir: string, { tokens, isPartial }: StoredTokens): void {
  const content = { tokens, ...(isPartial ? { isPartial } : {}) };
  writeDurably(join(dataDir, TOKENS_FILE), checkedJson(TOKENS_FILE, content));
}
