/**
 * Spreads viewers again after a node has returned. Its sockets had moved to the other nodes, and would stay there.
 *
 * Each node asks its viewers to reconnect, a few at a time, until it has lost the returned node's share. A load balancer
 * that takes turns sends most of them back, so the node goes by its count, and asks no socket twice.
 */
import type { Runtime } from '@mendlog/transport/runtime';
import { type Task, tasksOf } from '@mendlog/transport/tasks';
import type { CommonParts } from '../../peers/common-parts.ts';

export type SpreadPeers = Pick<
  CommonParts<'peers'>['peers'],
  'nodeIds' | 'isAlive' | 'onAlive' | 'onHeartbeat'
>;

export interface Viewer {
  /** Whether the socket is open, and has tails but no other call in flight. */
  readonly isIdleViewer: boolean;
  askToReconnect(): void;
}

const STEP_MS = 250;
/** Asking all sockets takes about a minute. */
const STEPS = 240;
/** Longer than a page pauses before it reconnects. */
const QUIET_STEPS = 12;

export function spreadViewers(
  runtime: Runtime,
  peers: SpreadPeers,
  sockets: Pick<ReadonlyMap<unknown, Viewer>, 'size' | 'values'>,
): Disposable {
  const away = new Set<string>();
  let task: Task | undefined;
  const spread = (): void => {
    const nodes = peers.nodeIds.filter((node) => peers.isAlive(node)).length;
    const unasked = [...sockets.values()].filter(({ isIdleViewer }) => isIdleViewer);
    const kept = sockets.size - Math.floor(unasked.length / nodes);
    const perStep = Math.ceil(unasked.length / STEPS);
    let quietSteps = 0;
    const step = (): void => {
      const asked = unasked.splice(0, Math.max(0, Math.min(perStep, sockets.size - kept)));
      for (const viewer of asked) if (viewer.isIdleViewer) viewer.askToReconnect();
      // Those that were asked last may still come back.
      quietSteps = asked.length === 0 ? quietSteps + 1 : 0;
      if (unasked.length === 0 || quietSteps > QUIET_STEPS) task?.stop();
    };
    task?.stop();
    if (kept < sockets.size)
      task = tasksOf(runtime).every('viewer-spreading', STEP_MS, step).withoutBackoff().unref();
  };
  peers.onAlive((node) => away.add(node));
  peers.onHeartbeat((node, { votes }) => {
    if (!votes) away.add(node);
    else if (away.delete(node)) spread();
  });
  return { [Symbol.dispose]: () => task?.stop() };
}
