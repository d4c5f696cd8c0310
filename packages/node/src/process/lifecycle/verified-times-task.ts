/**
 * Keeps a node's verified times (when each partition's replicas were last found equal) up to date, and saves them
 * together with the scrub's position. After a crash, the saved times are older but still true.
 */

import { hash } from 'node:crypto';
import { messageOf } from '@mendlog/core';
import { tasksOf } from '@mendlog/transport/tasks';
import { z } from 'zod';
import { reportUnlessCoded } from '../../common/task-errors.ts';
import type { ScrubPosition } from '../../repair/scrubber.ts';
import type { SavedVerifiedTimes } from '../../repair/verification/verified-times.ts';
import type { Replica } from '../../replica/replica-lifecycle.ts';
import type { OpenSideFile } from './side-files.ts';

const POLL_MS = 2000;
const SAVE_MS_MIN = 10_000;
/** The interval between saves, per partition in the file. It keeps the writes at a few kilobytes per second. */
const SAVE_MS_PER_PARTITION = 50;

type Content = SavedVerifiedTimes & {
  readonly format: 1;
  readonly storeId: string;
  readonly scrub?: ScrubPosition | undefined;
};

const shape: z.ZodType<Content> = z.object({
  format: z.literal(1),
  storeId: z.string(),
  partitions: z.array(
    z.object({
      partition: z.string(),
      replicas: z.array(z.string()),
      floor: z.number(),
      sinceMs: z.number(),
      verifiedAtMs: z.number(),
    }),
  ),
  scrub: z.object({ sinceMs: z.number(), cursor: z.string().optional() }).optional(),
  scrubs: z.array(z.tuple([z.string(), z.number()])),
});

export function startVerifiedTimesTask(
  replica: Replica,
  openFile: OpenSideFile | undefined,
): { close(): Promise<void> } {
  const { runtime, store, verifiedTimes, reportExchange, scrubber, log } = replica;
  const onProblem = (problem: string) => log.warn('the times of verification are not kept', { problem });
  const file = openFile?.({ name: 'proof.json', shape, onProblem });
  const loaded = file?.load();
  if (loaded?.storeId === store.storeId) {
    verifiedTimes.restore(loaded);
    if (loaded.scrub !== undefined) scrubber.resume(loaded.scrub);
  }

  const current = (): Content => {
    const { partitions, scrubs } = verifiedTimes.saved;
    // The verified times learn of this node's last scrub only with the next poll.
    const own = scrubber.scrubbedAtMs === undefined ? [] : [[replica.self, scrubber.scrubbedAtMs] as const];
    return {
      format: 1,
      storeId: store.storeId,
      partitions,
      scrubs: [...new Map([...scrubs, ...own])],
      scrub: scrubber.position,
    };
  };
  let savedHash = loaded?.scrub === undefined ? '' : hashOf(current());
  let last = { atMs: runtime.now(), partitions: 0 };
  const save = async (): Promise<void> => {
    const content = current();
    const contentHash = hashOf(content);
    last = { atMs: runtime.now(), partitions: content.partitions.length };
    if (contentHash !== savedHash && (await file?.save(content))) savedHash = contentHash;
  };
  // The file shrinks soon after its partitions are dropped.
  const pauseMs = () =>
    Math.max(SAVE_MS_MIN, SAVE_MS_PER_PARTITION * Math.min(last.partitions, verifiedTimes.size));
  const task = tasksOf(runtime)
    .every('verification', POLL_MS, async () => {
      if (runtime.now() >= last.atMs + pauseMs()) tasksOf(runtime).run('verification-save', save);
      await reportExchange.poll().catch((thrown: unknown) => {
        reportUnlessCoded(runtime, 'verification', thrown);
        log.debug('the proof could not be updated', { error: messageOf(thrown) });
      });
    })
    .unref();

  return {
    async close() {
      // Do not wait for a poll in flight: it has finished reading the store, and may be waiting for a hung peer.
      task.stop();
      const content = current();
      await file?.close(hashOf(content) === savedHash ? undefined : content);
    },
  };
}

function hashOf(content: Content): string {
  return hash('sha256', JSON.stringify(content));
}
