/** Checks the options of `mendlog alert` before it starts. Each function throws BAD_CONFIG. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stateHome } from '@mendlog/client/internal';
import { MendlogError, messageOf, textOf, tokenIdOf } from '@mendlog/core';
import { targetOf } from '../connection/connect-cluster.ts';
import { patternsOf } from '../search/partition-argument.ts';
import type { CheckOptions } from './cluster-calls.ts';
import { type AlertRule, expectFilter } from './rule.ts';

export interface AlertOptions extends CheckOptions {
  readonly over: number;
  readonly above?: number;
  readonly below?: number;
  readonly for?: number;
  readonly late: boolean;
  readonly state?: string;
  readonly every?: number;
  readonly webhook?: string;
  readonly webhookFile?: string;
  readonly consoleUrl?: string;
  readonly once?: boolean;
}

const DAY_MS = 86_400_000;
const DEFAULT_INTERVAL_MS_MAX = 30_000;

/**
 * Builds an alert rule from the command line. Throws BAD_REQUEST for an invalid query, and BAD_CONFIG for invalid
 * options.
 */
export function ruleOf(names: string, query: string, options: AlertOptions): AlertRule {
  expectFilter(query);
  const { over: overMs, for: forMs, below, above = below === undefined ? 0 : undefined } = options;
  if (above !== undefined && below !== undefined && below > above)
    throw new MendlogError(
      'BAD_CONFIG',
      `every count is above ${above} or below ${below}: --below must not exceed --above`,
    );
  if (forMs !== undefined && options.once && options.state === undefined)
    throw new MendlogError('BAD_CONFIG', '--for takes several checks: add --state, or remove --once');
  return { patterns: patternsOf(names, query), query: query.trim() || '*', overMs, above, below, forMs };
}

/** An alert that keeps posting always has a state, so that a restart neither loses nor repeats a message. */
export function stateDirectoryOf(options: AlertOptions): string | undefined {
  if (options.state !== undefined || options.once) return options.state;
  const { urls, token } = targetOf(options);
  // Tokens with different prefixes see different partitions under the same names.
  const source = hash('sha256', JSON.stringify([urls.toSorted(), token && tokenIdOf(token)])).slice(0, 16);
  try {
    return join(stateHome(), 'mendlog-alert', source);
  } catch (cause) {
    const message = "there is no home directory for the alert's state: specify --state";
    throw new MendlogError('BAD_CONFIG', message, { cause });
  }
}

export function intervalMsOf({
  over,
  timeout,
  every = Math.min(over / 5, DEFAULT_INTERVAL_MS_MAX),
}: AlertOptions): number {
  if (every > over)
    throw new MendlogError(
      'BAD_CONFIG',
      '--every must not be longer than --over, or some records would never be counted',
    );
  if (Math.max(every, timeout) > DAY_MS)
    throw new MendlogError('BAD_CONFIG', '--every and --timeout can be at most 1d');
  return every;
}

export function webhookUrlOf({ webhook, webhookFile, once }: AlertOptions): URL | undefined {
  if (webhookFile !== undefined) return httpUrl(readText(webhookFile), `the content of ${webhookFile}`);
  if (webhook !== undefined) return httpUrl(webhook, '--webhook');
  if (once) return undefined;
  throw new MendlogError('BAD_CONFIG', 'specify --webhook or --webhook-file, or try the alert with --once');
}

export function consoleUrlOf({ consoleUrl }: AlertOptions): string | undefined {
  if (consoleUrl === undefined) return undefined;
  const { origin, pathname } = httpUrl(consoleUrl, '--console-url');
  return origin + pathname.replace(/\/+$/, '');
}

function httpUrl(text: string, source: string): URL {
  if (/^https?:\/\/\S+$/i.test(text.trim()) && URL.canParse(text.trim())) return new URL(text.trim());
  throw new MendlogError('BAD_CONFIG', `${source} must be one URL that starts with https:// or http://`);
}

function readText(file: string): string {
  try {
    return textOf(readFileSync(file)) ?? '';
  } catch (cause) {
    throw new MendlogError('BAD_CONFIG', `cannot read --webhook-file: ${messageOf(cause)}`, { cause });
  }
}
