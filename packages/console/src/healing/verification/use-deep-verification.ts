/**
 * Runs a deep verification, which checks the stored bytes on every replica. The nodes read only while they are asked to
 * continue, so leaving the page stops it.
 */
import { cursorPages } from '@mendlog/core';
import { useEffect, useState } from 'preact/hooks';
import { api } from '../../api.ts';
import { type Failure, failureOf } from '../../failure.ts';
import type { Verification } from './verdict.ts';

interface DeepState {
  readonly isRunning: boolean;
  readonly progress?: Verification['deep'];
  readonly failure?: Failure;
}

export function useDeepVerification(finished: (result: Verification) => void) {
  const [state, setState] = useState<DeepState>({ isRunning: false });
  const { isRunning } = state;
  useEffect(() => {
    if (!isRunning) return;
    let isOver = false;
    // A response may arrive between a click on Cancel and the cleanup below.
    const update = (next: DeepState) => setState((last) => (last.isRunning ? next : last));
    const run = async () => {
      const results = cursorPages((cursor) => api().proof.verify.query({ deep: true, waitMs: 0, cursor }));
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
