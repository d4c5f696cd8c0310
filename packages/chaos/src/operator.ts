/**
 * A simulated operator, which adds and removes up to two nodes and changes the replication factor while the faults hit
 * the three original nodes. It also kills the added nodes and aborts changes. It decides from the cluster's status
 * alone, since a failed command may have taken effect.
 */

import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, createClient, type MembershipOptions } from '@mendlog/client';
import { MendlogError } from '@mendlog/core';
import type { Seeded } from '@mendlog/engine/conformance';
import type { MembershipStatus, NodeOptions } from '@mendlog/node';
import type { Child } from '@mendlog/testing/child';
import { NODE_OPTIONS } from './chaos-node.ts';
import { type Cluster, neighbourOf } from './cluster.ts';
import { NODE_IDS } from './fault.ts';
import { forkNode } from './node-child.ts';
import type { StartupMessage } from './node-process.ts';
import { PATIENCE_MS } from './polling.ts';

export interface OperatorOptions {
  readonly cluster: Cluster;
  readonly folder: string;
  readonly seeded: Seeded;
  /**
   * Whether added nodes may also be killed and removed as permanently gone. This is safe only if no fault loses a disk.
   */
  readonly losesNodes: boolean;
  readonly say: (line: string) => void;
  readonly onLost: (why: MendlogError) => void;
}

const ADDED_MAX = 2;
const STEP_MS = 300;
const CALL_TIMEOUT_MS = 2500;

export class Operator implements AsyncDisposable {
  readonly #options: OperatorOptions;
  readonly #client: Client;
  readonly #added = new Map<string, AddedNode>();
  readonly #outcomes = new Map<number, string>();
  /** The most recently started node, until a membership change has included it. */
  #candidate: AddedNode | undefined;
  #epoch = 0;

  constructor(options: OperatorOptions) {
    this.#options = options;
    const nodes = NODE_IDS.map((id) => options.cluster.network.urlsFor(id)[id] ?? '');
    this.#client = createClient({ nodes, timeoutMs: CALL_TIMEOUT_MS });
  }

  /** A line that says how many membership changes were committed and aborted. */
  get summary(): string {
    const count = (outcome: string) => [...this.#outcomes.values()].filter((one) => one === outcome).length;
    return `membership changes: ${count('committed')} committed, ${count('aborted')} aborted`;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const status = await this.#observe();
      if (status !== undefined) await (status.change ? this.#disturb() : this.#change(status));
      await delay(STEP_MS);
    }
  }

  /**
   * Removes the added nodes, because the final checks run on the original three. Rejects with READ_TIMEOUT if the
   * membership does not settle.
   */
  async shrink(signal: AbortSignal): Promise<void> {
    const deadlineMs = performance.now() + PATIENCE_MS;
    for (let last: MembershipStatus | undefined; ; await delay(STEP_MS, undefined, { signal })) {
      if (performance.now() > deadlineMs)
        throw new MendlogError('READ_TIMEOUT', `the members did not settle: ${JSON.stringify(last)}`);
      const status = await this.#observe();
      last = status ?? last;
      if (status === undefined || status.change !== undefined) continue;
      const remove = this.#membersIn(status).map(({ id }) => id);
      if (remove.length > 0) await this.#begin({ remove, replicationFactor: NODE_IDS.length });
      else if (status.nodes.every((node) => node.status === 'UP')) return;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#client.close(), ...[...this.#added.values()].map((node) => node.kill())]);
  }

  /**
   * Fetches the membership status, starts the added nodes that are members, and stops those that have left. Returns the
   * status, or undefined if it is unavailable or stale.
   */
  async #observe(): Promise<MembershipStatus | undefined> {
    const status = await this.#client.cluster.status().catch(() => undefined);
    if (status === undefined || status.epoch < this.#epoch) return undefined;
    this.#epoch = status.epoch;
    if (status.lastChange) this.#outcomes.set(status.lastChange.id, status.lastChange.outcome);
    for (const node of this.#added.values()) {
      const { role, problem } = status.nodes.find(({ id }) => id === node.id) ?? {};
      const isMember = role !== undefined && role !== 'waiting';
      if (node === this.#candidate && (isMember || problem !== undefined)) this.#candidate = undefined;
      if (role === 'gone' || node === this.#candidate) continue;
      await (isMember ? node.start() : node.kill());
    }
    return status;
  }

  async #disturb(): Promise<void> {
    const { seeded } = this.#options;
    if (seeded.percent(3)) await this.#client.cluster.abort().catch(() => undefined);
    else if (seeded.percent(4)) await [...this.#added.values()].at(-1)?.kill();
  }

  async #change(status: MembershipStatus): Promise<void> {
    const { seeded, losesNodes } = this.#options;
    const members = this.#membersIn(status);
    const size = NODE_IDS.length + members.length;
    const factorFor = (nodes: number): number => seeded.of([3, 3, nodes]);
    if (members.length === 0 || (members.length < ADDED_MAX && seeded.percent(60))) {
      const { id } = await this.#startCandidate();
      return await this.#begin({ add: [id], replicationFactor: factorFor(size + 1) });
    }
    if (seeded.percent(20)) return await this.#begin({ replicationFactor: seeded.between(3, size) });
    const node = seeded.of(members);
    const isLost = losesNodes && seeded.percent(40);
    if (isLost) await node.kill();
    await this.#begin({ [isLost ? 'gone' : 'remove']: [node.id], replicationFactor: factorFor(size - 1) });
  }

  async #startCandidate(): Promise<AddedNode> {
    const { cluster, folder, onLost } = this.#options;
    const number = NODE_IDS.length + this.#added.size + 1;
    const peers = cluster.network.urlsFor(neighbourOf(number));
    const node = this.#candidate ?? new AddedNode(`node${number}`, { folder, peers }, onLost);
    this.#candidate = node;
    this.#added.set(node.id, node);
    await node.start();
    return node;
  }

  /**
   * Requests a membership change, and waits only until it has begun. Errors are ignored: faults make many changes fail,
   * which the summary shows.
   */
  async #begin(change: MembershipOptions): Promise<void> {
    const begun = new AbortController();
    const onProgress = (): void => {
      this.#options.say(`          change ${JSON.stringify(change)}`);
      begun.abort();
    };
    const signal = AbortSignal.any([begun.signal, AbortSignal.timeout(CALL_TIMEOUT_MS)]);
    await this.#client.cluster.change({ ...change, onProgress, signal }).catch(() => undefined);
  }

  #membersIn({ nodes }: MembershipStatus): AddedNode[] {
    return nodes.flatMap(({ id, role }) => (role === 'member' ? (this.#added.get(id) ?? []) : []));
  }
}

/**
 * A node that joins the cluster during a chaos run. It reaches the three original nodes through the fault-injecting
 * network links of one of them. Each start changes its address.
 */
class AddedNode {
  readonly id: string;
  readonly #options: NodeOptions;
  readonly #onLost: (why: MendlogError) => void;
  #running: Child | undefined;

  constructor(
    id: string,
    { folder, peers }: { readonly folder: string; readonly peers: Record<string, string> },
    onLost: (why: MendlogError) => void,
  ) {
    this.id = id;
    this.#options = { ...NODE_OPTIONS, id, dataDir: join(folder, id), peers, join: Object.values(peers) };
    this.#onLost = onLost;
  }

  /** Starts the node unless it is running. A startup error is ignored, as the node may have been removed meanwhile. */
  async start(): Promise<void> {
    if (this.#running !== undefined) return;
    const running = forkNode({ node: this.#options, clockShiftMs: 0, environment: {} });
    this.#running = running;
    const startup = await running.nextMessage<StartupMessage>();
    if (startup !== undefined && 'failure' in startup) return await this.kill();
    running.onLost((ending) =>
      this.#onLost(new MendlogError('INTERNAL', `${this.id} exited unexpectedly ${ending}`)),
    );
  }

  async kill(): Promise<void> {
    await this.#running?.stop();
    this.#running = undefined;
  }
}
