/**
 * Tracks whether the replicas are equal. It polls the times at which the nodes last verified each partition, which is
 * cheap, and requests a comparison of the replicas only while those times leave a doubt.
 */

import { cursorPages } from '@mendlog/core';
import { useEffect, useRef, useState } from 'preact/hooks';
import { api, type Health } from '../../api.ts';
import { type Failure, failureOf } from '../../failure.ts';
import { useLive } from '../../live.ts';
import { COMPARING, isSuperseded, type Verdict, type Verification, verdictOf } from './verdict.ts';

const ROWS_MAX = 10;
/** The pause between automatic comparisons, per partition: 5,000 partitions are compared at most every 50 seconds. */
const PAUSE_MS_PER_PARTITION = 10;

/**
 * Returns a key made of the down or corrupt nodes and the data losses, or '' while the cluster is healthy. A
 * verification is outdated once the key changes.
 */
function troubleOf({ status, nodes, losses = [] }: Health): string {
  const unfit = nodes.filter((node) => node.status === 'DOWN' || node.corruptRecords);
  return status === 'UP' ? '' : JSON.stringify([...unfit, ...losses].map(({ id }) => id));
}

export function useVerification(health: Health) {
  const order = useRef<'name' | 'oldest'>('name');
  const [everyMs, setEveryMs] = useState(2000);
  const { value: status, ...poll } = useLive(async () => {
    const fetched = await api.proof.status.query({ order: order.current, limit: ROWS_MAX });
    // Sort by name unless some partition needs attention, because the oldest ones change with every poll.
    order.current = fetched.stale > 0 || fetched.unreadable ? 'oldest' : 'name';
    setEveryMs(fetched.total > 500 ? 10_000 : 2000);
    return fetched;
  }, everyMs);

  const trouble = troubleOf(health);
  const [last, setLast] = useState<{ trouble: string; found?: Verification }>({ trouble: '' });
  const dueMs = useRef(0);
  const verify = async () => {
    dueMs.current = performance.now() + PAUSE_MS_PER_PARTITION * (status?.total ?? 0);
    const found = await api.proof.verify.query({});
    setLast((before) =>
      before.found && before.found.startedAt > found.startedAt ? before : { trouble, found },
    );
    poll.refresh();
    return found;
  };
  const isOutdated = last.trouble !== trouble;
  const found =
    isOutdated || (last.found && status && isSuperseded(last.found, status)) ? undefined : last.found;
  // Forget a difference that is over, or the next doubt would show it again.
  const isOver = !isOutdated && found === undefined && last.found?.isEqual === false;
  useEffect(() => setLast((now) => (isOver && now === last ? { trouble } : now)), [isOver]);
  // Without the permission `observe`, the health report omits nodes and data losses. If the cluster is then unhealthy,
  // only a verification can show whether data was lost.
  const isUnexplained = health.status !== 'UP' && health.nodes.length === 0;
  const isInDoubt = isOutdated || isUnexplained || (status?.stale ?? 0) > 0 || found?.isEqual === false;
  const attempt = useRef<Promise<unknown> | undefined>(undefined);
  const check = useLive(
    async () => {
      if (!isInDoubt) return;
      if (performance.now() >= dueMs.current) attempt.current = verify();
      await attempt.current;
    },
    2000,
    `${isInDoubt} ${trouble}`,
  );
  const failure = poll.failure ?? check.failure;
  const down = health.nodes.filter((node) => node.status === 'DOWN').map(({ id }) => id);
  const isPaused = health.nodes.some((node) => node.isRepairPaused);
  const unknown: Verdict = failure
    ? { tone: 'warn', title: 'The state of the replicas is unknown', detail: failure.message }
    : { tone: 'neutral', title: COMPARING, detail: '' };
  const verification = isOutdated ? 'pending' : found;
  const verdict = status && !failure ? verdictOf({ status, verification, down, isPaused }) : unknown;
  return { status, found, verdict, down, isPaused, verify, failure };
}

interface DeepState {
  readonly isRunning: boolean;
  readonly progress?: Verification['deep'];
  readonly failure?: Failure;
}

/**
 * Runs a deep verification, which checks the stored bytes on every replica. The nodes read only while they are asked to
 * continue, so leaving the page stops it.
 */
export function useDeepVerification(finished: (result: Verification) => void) {
  const [state, setState] = useState<DeepState>({ isRunning: false });
  const { isRunning } = state;
  useEffect(() => {
    if (!isRunning) return;
    let isOver = false;
    // A response may arrive between a click on Cancel and the cleanup below.
    const update = (next: DeepState) => setState((last) => (last.isRunning ? next : last));
    const run = async () => {
      const results = cursorPages((cursor) => api.proof.verify.query({ deep: true, waitMs: 0, cursor }));
      for await (const result of results) {
        if (isOver) return;
        update({ isRunning: result.next !== undefined, progress: result.deep });
        if (result.next === undefined) finished(result);
      }
    };
    run().catch((thrown: unknown) => {
      if (!isOver) update({ isRunning: false, failure: failureOf(thrown) });
    });
    return () => {
      isOver = true;
    };
  }, [isRunning]);
  return { ...state, toggle: () => setState({ isRunning: !isRunning }) };
}
