/** The options of `client.consume()`. */
import { MendlogError } from '@mendlog/core';
import { isPartitionPattern } from '@mendlog/core/cluster';
import { checkConsumerName } from '@mendlog/core/extensions';
import type { Codec, Schema } from '../codec.ts';
import {
  CONSUME_OPTION_NAMES,
  type ConsumeOptions,
  type ConsumeSettings,
  checkRange,
  consumeSettings,
} from './consume-options.ts';

/** The options of `client.consumeEach()` and `client.consume()`. Those for one partition apply to each. */
export interface ConsumePatternOptions<T = unknown>
  extends Omit<ConsumeOptions, 'onActive' | 'onError' | 'onCaughtUp'> {
  /** How many partitions this process handles at once, up to 256. Defaults to 16. */
  readonly concurrency?: number | undefined;
  /** Names or `prefix*` patterns to leave out. The `deadLetter` partition is always left out. */
  readonly except?: readonly string[] | undefined;
  /** Decodes the values. They are JSON by default. */
  readonly codec?: Codec<T> | undefined;
  /** Validates the decoded values. */
  readonly schema?: Schema<T> | undefined;
  /**
   * Called with true when this process begins a turn at a partition, and with false when that ends.
   */
  readonly onActive?: ((isActive: boolean, partition: string) => void) | undefined;
  /**
   * Called with each error after which the consumer retries, or moves a record to `deadLetter`. `partition` is given if
   * the error concerns one partition. By default, Node.js prints a warning.
   */
  readonly onError?: ((error: unknown, partition?: string) => void) | undefined;
  /**
   * Called once, when the processes together have handled what the partitions held at the start of this call. If the
   * cluster has refused the consumer on a partition that the token may read, the call rejects at that point instead.
   */
  readonly onCaughtUp?: (() => void) | undefined;
}

export interface GroupSettings
  extends Omit<ConsumeSettings, 'onActive'>,
    Pick<ConsumePatternOptions, 'onActive'> {
  readonly patterns: readonly string[];
  readonly concurrency: number;
  readonly except: readonly string[];
  readonly onError: (error: unknown, partition?: string) => void;
}

export const GROUP_OPTION_NAMES: ReadonlySet<string> = new Set([
  ...CONSUME_OPTION_NAMES,
  'concurrency',
  'except',
  'codec',
  'schema',
]);

/** Applies the defaults. Throws BAD_REQUEST. */
export function groupSettings<T>(
  partitions: string | readonly string[],
  consumer: string,
  options: ConsumePatternOptions<T>,
): GroupSettings {
  checkConsumerName(consumer);
  const patterns = checkedPatterns(partitions);
  const { concurrency = 16, except = [], deadLetter = [], onActive } = options;
  checkRange('concurrency', concurrency, [1, 256]);
  const shared = consumeSettings(patterns.join(), consumer, { ...options, onActive: undefined });
  const left = [except, deadLetter].flat();
  return {
    ...shared,
    patterns,
    concurrency: Math.floor(concurrency),
    onActive,
    except: left.length === 0 ? left : checkedPatterns(left),
  };
}

/**
 * Returns partition names and `prefix*` patterns as an array. Throws BAD_REQUEST if there are none or one is invalid.
 */
export function checkedPatterns(partitions: string | readonly string[]): string[] {
  const patterns = [partitions].flat();
  if (patterns.length > 0 && patterns.every((one) => typeof one === 'string' && isPartitionPattern(one)))
    return patterns;
  throw new MendlogError('BAD_REQUEST', 'expected partition names, or prefixes followed by *, such as api*');
}
