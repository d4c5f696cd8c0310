/**
 * This node's side of `verify --deep`: scans that read and check the bytes of its store. A scan advances only while a
 * caller waits for it, so a caller that goes away stops the reading. Any node or gateway can continue a scan by its ID.
 *
 *   checkpoint  move the journal's records to blocks, since only blocks are scanned
 *   reading     check one block per step, within the rate limit; starts over once if the index is corrupt
 *   repairing   wait until corruption repair has done what it can, and count the records that remain unreadable
 *
 * Invariant: a scan is done only after a check has reached the end of the selected blocks, and repair has settled.
 *
 * Example: a scan finds one corrupt record, which is then replaced from another replica. It ends with `corruptRecords`
 * at 1 and `unreadableRecords` at 0.
 */

import { type CheckScope, type IntegrityStep, MendlogError, type Store } from '@mendlog/core';
import { recordsIn } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { ScanProgress, ScanRequest } from '../../protocol/verification-messages.ts';
import { partitionFilter } from './partition-filter.ts';

interface ScanParts extends CommonParts<'self' | 'runtime'> {
  readonly store: Store;
  readonly diskMonitor: { readonly problem: string | undefined };
  readonly scrubber: { check(scope: CheckScope): Iterator<IntegrityStep> };
  readonly corruptRecords: { readonly isSettled: boolean };
}

interface Scan {
  readonly request: ScanRequest;
  readonly progress: { -readonly [Field in keyof ScanProgress]: ScanProgress[Field] };
  /** The journal is not scanned, so `checkpoint` first moves its records to blocks. */
  phase: 'checkpoint' | 'reading' | 'repairing';
  steps?: Iterator<IntegrityStep> | undefined;
  hasRestarted?: boolean;
  /** When the rate limit allows the next step. */
  paidAtMs: number;
  usedAtMs: number;
}

export const SCANS_RUNNING_MAX = 4;
const SCANS_KEPT_MAX = 64;
/** A scan that has not been continued for this long no longer counts as running. */
const IDLE_MS = 5000;
const SLICE_MS = 500;
const POLL_MS = 20;
const RELOAD_MS_MAX = 60_000;

export class DeepScans {
  readonly #parts: ScanParts;
  /** The known scans, least recently used first. */
  readonly #scans = new Map<string, Scan>();

  constructor(parts: ScanParts) {
    this.#parts = parts;
  }

  /**
   * Advances a scan for up to SLICE_MS, and returns its progress. A scan that this process does not know starts over.
   * Rejects with OVERLOADED, BAD_REQUEST or DISK_FAILED.
   */
  async advance(request: ScanRequest): Promise<ScanProgress> {
    const { runtime, diskMonitor } = this.#parts;
    if (diskMonitor.problem === 'stalled') throw new MendlogError('DISK_FAILED', 'the disk does not respond');
    const scan = this.#scanFor(request);
    const endMs = runtime.now() + SLICE_MS;
    while (!scan.progress.isDone && runtime.now() < endMs) {
      const waitMs = Math.min(this.#step(scan, request.bytesPerSecondMax), endMs - runtime.now());
      await (waitMs >= 1 ? runtime.pause(waitMs) : runtime.nextIteration());
    }
    return { ...scan.progress };
  }

  #scanFor(request: ScanRequest): Scan {
    const name = JSON.stringify([request.id, request.partitionId, request.within]);
    const scan = this.#scans.get(name) ?? this.#begin(request);
    scan.usedAtMs = this.#parts.runtime.now();
    this.#scans.delete(name);
    this.#scans.set(name, scan);
    for (const oldest of [...this.#scans.keys()].slice(0, -SCANS_KEPT_MAX)) this.#scans.delete(oldest);
    return scan;
  }

  #begin(request: ScanRequest): Scan {
    const { self, runtime, store } = this.#parts;
    const nowMs = runtime.now();
    if (!store.supports.integrity)
      throw new MendlogError(
        'BAD_REQUEST',
        `the storage engine of ${self} cannot check its bytes: verify without deep`,
      );
    const running = [...this.#scans.values()].filter(
      (scan) => !scan.progress.isDone && nowMs - scan.usedAtMs < IDLE_MS,
    );
    if (running.length >= SCANS_RUNNING_MAX)
      throw new MendlogError(
        'OVERLOADED',
        `${SCANS_RUNNING_MAX} deep verifications are running: wait for one to end`,
      );
    const includes = partitionFilter(request);
    const totalRecords = store
      .summaries()
      .reduce((sum, { partition, records }) => sum + (includes(partition) ? records : 0), 0);
    const progress = {
      isDone: false,
      records: 0,
      totalRecords,
      bytes: 0,
      corruptRecords: 0,
      unreadableRecords: 0,
    };
    const scan: Scan = { request, progress, phase: 'checkpoint', paidAtMs: nowMs, usedAtMs: nowMs };
    // Continue even if the checkpoint fails, as on a full disk. The latest records are then checked in memory.
    const read = (): void => {
      scan.phase = 'reading';
    };
    store.usage.checkpoint().then(read, read);
    return scan;
  }

  /** Performs one step of a scan, and returns how many milliseconds to wait before the next. */
  #step(scan: Scan, bytesPerSecondMax: number): number {
    const { runtime, store, corruptRecords } = this.#parts;
    const nowMs = runtime.now();
    if (scan.phase === 'checkpoint') return POLL_MS;
    if (scan.paidAtMs - nowMs >= 1) return scan.paidAtMs - nowMs;
    if (scan.phase === 'repairing') {
      if (!corruptRecords.isSettled) return POLL_MS;
      const includes = partitionFilter(scan.request);
      scan.progress.unreadableRecords = recordsIn(
        store.integrity.damagedBlocks().filter(({ partition }) => includes(partition)),
      );
      scan.progress.isDone = true;
      return 0;
    }
    if (store.integrity.isIndexCorrupt() === true) {
      if (nowMs - scan.paidAtMs < RELOAD_MS_MAX) return POLL_MS;
      throw new MendlogError('DISK_FAILED', 'the index is corrupt, and has not been rebuilt');
    }
    const bytes = this.#read(scan);
    // Timers are late, so a little unused time is credited.
    scan.paidAtMs =
      Math.max(scan.paidAtMs, nowMs - POLL_MS) + (bytesPerSecondMax && (1000 * bytes) / bytesPerSecondMax);
    return 0;
  }

  /** Checks one block, and returns its size. */
  #read(scan: Scan): number {
    const { request, progress } = scan;
    if (scan.steps === undefined) Object.assign(progress, { records: 0, corruptRecords: 0 });
    const steps = scan.steps ?? this.#stepsOf(request);
    // Forget the iterator until the step succeeds. If it throws, it would look finished, so the scan must start over.
    scan.steps = undefined;
    const { done, value } = steps.next();
    if (done === true) {
      scan.phase = 'repairing';
      return 0;
    }
    progress.records += value.records;
    progress.bytes += value.bytes;
    progress.corruptRecords += value.findings.filter(({ kind }) => kind === 'record').length;
    // A corrupt index ends the check, which starts over once the store has rebuilt it.
    if (!value.findings.some(({ kind }) => kind === 'index')) scan.steps = steps;
    else if (scan.hasRestarted)
      throw new MendlogError('DISK_FAILED', 'the index is corrupt again after a rebuild');
    else scan.hasRestarted = true;
    return value.bytes;
  }

  #stepsOf(request: ScanRequest): Iterator<IntegrityStep> {
    const isWhole = (request.partitionId ?? request.within) === undefined;
    return this.#parts.scrubber.check({ includes: isWhole ? undefined : partitionFilter(request) });
  }
}
