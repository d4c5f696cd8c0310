/** The limits that can leave a partition without its consumer: when to warn of them, and in which words. */
import { MendlogError } from '../../errors/mendlog-error.ts';

const KINDS = {
  consumers: {
    code: 'TOO_LARGE',
    unit: 'consumers',
    advice:
      'remove unused consumers with `mendlog consumers remove`, or consume a pattern, which counts once',
  },
  partitionConsumers: {
    code: 'TOO_LARGE',
    unit: 'consumers',
    advice: 'remove its unused consumers with `mendlog consumers remove`',
  },
  tails: {
    code: 'OVERLOADED',
    unit: 'tails and running consumers',
    advice: 'raise the setting tailsMax, or add nodes or gateways',
  },
  openFiles: {
    code: 'OVERLOADED',
    unit: 'WebSockets and event streams',
    advice:
      'raise the limit on open files (ulimit -n, or LimitNOFILE in a systemd unit) to 2,048 above tailsMax',
  },
} as const;

/** The share of a limit from which health warns of it. The alert MendlogLimitNear uses the same. */
export const LIMIT_WARNING_SHARE = 0.8;

export interface LimitUsage {
  readonly limit: keyof typeof KINDS;
  readonly used: number;
  readonly max: number;
  /** The partition, if the limit applies to each partition. */
  readonly partitionId?: string | undefined;
  /** The node, if the limit applies to each process. Absent for a gateway. */
  readonly node?: string | undefined;
}

/** A limit that is reached or nearly so. It carries its own text, so that any release can show it. */
export interface LimitWarning extends Omit<LimitUsage, 'limit'> {
  readonly limit: string;
  readonly summary: string;
  readonly advice: string;
}

/** Returns a warning for each limit that is reached or nearly so, or undefined if there is none. */
export function limitWarnings(usages: readonly LimitUsage[]): LimitWarning[] | undefined {
  const warnings = usages
    .filter(({ used, max }) => used >= LIMIT_WARNING_SHARE * max)
    .map((usage) => ({ ...usage, summary: summaryOf(usage), advice: KINDS[usage.limit].advice }));
  return warnings.length === 0 ? undefined : warnings;
}

/** Joins the warnings of several nodes. Of those that concern the same thing, it keeps the one with the highest use. */
export function mergeLimitWarnings(warnings: readonly LimitWarning[]): LimitWarning[] {
  const merged = new Map<string, LimitWarning>();
  for (const warning of warnings) {
    const key = [warning.limit, warning.partitionId, warning.node].join('/');
    if (warning.used > (merged.get(key)?.used ?? -1)) merged.set(key, warning);
  }
  return [...merged.values()];
}

export function isLimitReached({ used, max }: Pick<LimitUsage, 'used' | 'max'>): boolean {
  return used >= max;
}

/** The error for a call that a limit refuses. It names the limit and the remedy. */
export function limitError(reached: Omit<LimitUsage, 'used'>): MendlogError {
  const { limit, max } = reached;
  const { code, advice } = KINDS[limit];
  const message = `${summaryOf({ ...reached, used: max })}; ${advice}`;
  return new MendlogError(code, message, { details: { limit, max } });
}

function summaryOf(usage: LimitUsage): string {
  const { limit, used, max } = usage;
  const { unit } = KINDS[limit];
  return isLimitReached(usage)
    ? `${subjectOf(usage)} has reached its limit of ${max} ${unit}`
    : `${subjectOf(usage)} has ${used} ${unit}, near its limit of ${max}`;
}

function subjectOf({ limit, partitionId, node }: LimitUsage): string {
  if (partitionId !== undefined) return `the partition ${partitionId}`;
  if (node !== undefined) return `the node ${node}`;
  return limit === 'consumers' ? 'the cluster' : 'the gateway';
}
