/**
 * A node that joins the cluster during a chaos run. It reaches the three original nodes through the fault-injecting
 * network links of one of them. Each start changes its address.
 */
import { join } from 'node:path';
import { MendlogError } from '@mendlog/core';
import type { NodeOptions } from '@mendlog/node';
import type { Child } from '@mendlog/testing/child';
import { NODE_OPTIONS } from './chaos-node.ts';
import { forkNode } from './node-child.ts';
import type { StartupMessage } from './node-process.ts';

export class AddedNode {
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
