// Appends, puts, gets, a tail and a consumer on one partition of each node, and an oracle for what they saw.
import { setTimeout as delay } from 'node:timers/promises';
import type { Client, Partition } from '@mendlog/client';
import { type MendlogError, toMendlogError } from '@mendlog/core';
import { isOutcomeUnknown } from '@mendlog/core/quorum';
import { eventually } from '@mendlog/test-support/eventually';
import { NODE_IDS } from '@mendlog/test-support/nodes';
import { expect } from 'vitest';
import { partitionOf } from './networked-cluster.ts';

const PAUSE_MS = 100;

export class Workload implements Disposable {
  readonly #stop = new AbortController();
  readonly #loads: PartitionLoad[];

  constructor(client: Client) {
    this.#loads = NODE_IDS.map(
      (nodeId) => new PartitionLoad(client.partition(partitionOf(nodeId)), this.#stop.signal),
    );
  }

  get appendErrors(): string[] {
    return this.#loads.flatMap((load) => [...load.failed.values()].map(({ message }) => message));
  }

  /** Resolves when writes that begin from now on have been read back, tailed and consumed, in every partition. */
  async progress(): Promise<void> {
    await Promise.all(this.#loads.map((load) => load.progress()));
  }

  /** Ends the writes, and compares what was acknowledged with what was stored and delivered. */
  async verify(): Promise<void> {
    await this.progress();
    await Promise.all(this.#loads.map((load) => load.verify()));
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }
}

/** Each round appends its number, puts it under one key, and reads that key. */
class PartitionLoad {
  readonly failed = new Map<number, MendlogError>();
  readonly #partition: Partition<Entry>;
  readonly #acknowledged: number[] = [];
  readonly #tailed = new Set<number>();
  readonly #consumed = new Set<number>();
  readonly #violations: string[] = [];
  readonly #writing: Promise<void>;
  #isWriting = true;
  #round = 0;
  #lastPut = 0;
  #lastRead = 0;

  constructor(partition: Partition<Entry>, signal: AbortSignal) {
    this.#partition = partition;
    this.#writing = this.#write(signal);
    for (const reader of [this.#tail(signal), this.#consume(signal)])
      reader.catch((error) => this.#violations.push(`a reader ended: ${error}`));
  }

  async progress(): Promise<void> {
    const round = this.#round;
    await eventually(
      `progress beyond round ${round}`,
      () => ({
        appended: this.#acknowledged.at(-1) ?? 0,
        read: this.#lastRead,
        tailed: Math.max(0, ...this.#tailed),
        consumed: Math.max(0, ...this.#consumed),
      }),
      (rounds) => this.#violations.length > 0 || Math.min(...Object.values(rounds)) > round,
    );
    expect(this.#violations).toEqual([]);
  }

  async verify(): Promise<void> {
    this.#isWriting = false;
    await this.#writing;
    await eventually(
      'the tail and the consumer to miss no acknowledged append',
      () => this.#acknowledged.filter((round) => !this.#tailed.has(round) || !this.#consumed.has(round)),
      (missing) => missing.length === 0,
    );
    const stored: number[] = [];
    for await (const { value } of this.#partition.scan()) if (value?.appended) stored.push(value.appended);
    const isInDoubt = (round: number): boolean => {
      const error = this.failed.get(round);
      return error !== undefined && isOutcomeUnknown(error);
    };
    expect(stored).toEqual([...new Set(stored)]);
    expect(stored.filter((round) => !isInDoubt(round))).toEqual(this.#acknowledged);
    await this.#read();
    expect(this.#violations).toEqual([]);
  }

  async #write(signal: AbortSignal): Promise<void> {
    while (this.#isWriting && !signal.aborted) {
      const round = ++this.#round;
      await this.#partition.append({ appended: round }).then(
        () => this.#acknowledged.push(round),
        (thrown) => this.failed.set(round, toMendlogError(thrown)),
      );
      try {
        await this.#partition.put('round', { put: round });
        this.#lastPut = round;
        await this.#read();
      } catch {
        // A put in flight may fail in any fault. progress() requires that later ones succeed.
      }
      await delay(PAUSE_MS);
    }
  }

  async #read(): Promise<void> {
    this.#lastRead = (await this.#partition.get('round'))?.value.put ?? 0;
    if (this.#lastRead < this.#lastPut)
      this.#violations.push(`read ${this.#lastRead} after the put of ${this.#lastPut}`);
  }

  async #tail(signal: AbortSignal): Promise<void> {
    for await (const record of this.#partition.tail({ from: 'start', signal }))
      if (!record.deleted && record.value.appended) this.#tailed.add(record.value.appended);
  }

  async #consume(signal: AbortSignal): Promise<void> {
    await this.#partition.consume(
      'oracle',
      async (records) => {
        for (const record of records)
          if (!record.deleted && record.value.appended) this.#consumed.add(record.value.appended);
      },
      { signal },
    );
  }
}

interface Entry {
  readonly appended?: number;
  readonly put?: number;
}
