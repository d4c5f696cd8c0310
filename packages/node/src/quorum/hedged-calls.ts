/**
 * Hedged requests: calls as few nodes as needed, and finishes on the first sufficient set of responses. A node that
 * fails is replaced at once. If a node is late, another is called too, and whichever responds first counts. No node is
 * called twice.
 */

import { type MendlogError, toMendlogError } from '@mendlog/core';
import type { Runtime, Timer } from '@mendlog/transport/runtime';

/** The delay after which a call that only reads metadata counts as late. */
export const METADATA_LATE_MS = 50;

export interface HedgedCalls<Response> {
  /**
   * Returns the usable nodes, best first and without those that have failed, and how many must respond. It is called
   * again after each response, failure or late call, and may throw to give up.
   */
  readonly choose: (failures: ReadonlyMap<string, MendlogError>) => {
    readonly nodes: readonly string[];
    readonly needed: number;
  };
  /** Calls one node. The call must have its own timeout. */
  readonly send: (node: string) => Promise<Response>;
  readonly lateMs: number;
}

/**
 * Makes the calls, and resolves to the responses by node, in order of arrival. There are fewer than needed only if no
 * node is left to wait for.
 */
export async function callHedged<Response>(
  runtime: Pick<Runtime, 'setTimeout' | 'clearTimeout'>,
  { choose, send, lateMs }: HedgedCalls<Response>,
): Promise<Map<string, Response>> {
  const responses = new Map<string, Response>();
  const failures = new Map<string, MendlogError>();
  const called = new Map<string, Timer>();
  const late = new Set<string>();
  let wake = (): void => {};

  const call = (node: string): void => {
    const onLate = (): void => {
      late.add(node);
      wake();
    };
    called.set(node, runtime.setTimeout(onLate, lateMs));
    void send(node)
      .then(
        (response) => responses.set(node, response),
        (thrown: unknown) => failures.set(node, toMendlogError(thrown)),
      )
      .then(() => wake());
  };

  try {
    for (;;) {
      const { nodes, needed } = choose(failures);
      const silent = nodes.filter((node) => !responses.has(node));
      const lacking = needed - (nodes.length - silent.length);
      if (lacking <= 0 || silent.length === 0) return new Map(responses);
      const expected = silent.filter((node) => called.has(node) && !late.has(node));
      const spare = silent.filter((node) => !called.has(node));
      for (const node of spare.slice(0, Math.max(0, lacking - expected.length))) call(node);
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  } finally {
    for (const timer of called.values()) runtime.clearTimeout(timer);
  }
}
