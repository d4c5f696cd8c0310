/** One node of a test cluster. Each restart uses the data that the previous run left. */
import { constants, cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, toMendlogError } from '@mendlog/core';
import { createNode, type MendlogNode, type NodeOptions } from '@mendlog/node';
import { freePort } from '@mendlog/node/free-ports';
import type { Network, NodeState } from './network.ts';

/** The node options that a test can set. The cluster sets the rest. */
export type TestNodeOptions = Omit<
  NodeOptions,
  | 'id'
  | 'dataDir'
  | 'store'
  | 'notes'
  | 'listen'
  | 'peers'
  | 'join'
  | 'advertise'
  | 'secret'
  | 'previousSecret'
  | 'plaintext'
>;

/** What a test sees of a node. */
export interface TestNode {
  readonly id: string;
  /** URL for REST calls and clients. It stays the same across restarts. */
  readonly url: string;
  readonly state: NodeState;
}

const START_ATTEMPTS_MAX = 5;

export class ClusterNode implements TestNode {
  readonly id: string;
  readonly #network: Network;
  readonly #folder: string;
  readonly #options: TestNodeOptions;
  readonly #endings = new Set<Promise<void>>();
  /** Whether the node starts with `join`. */
  #isAdded: boolean;
  /** The nodes that the running instance has links to. */
  #linked: readonly string[] = [];
  #starts = 1;
  #start: Promise<void> | undefined;
  #node: MendlogNode | undefined;

  constructor(
    id: string,
    { network, folder, isAdded = false }: { network: Network; folder: string; isAdded?: boolean },
    options: TestNodeOptions,
  ) {
    this.id = id;
    this.#isAdded = isAdded;
    this.#network = network;
    this.#folder = folder;
    this.#options = options;
  }

  get url(): string {
    return this.#network.clientUrlOf(this.id);
  }

  get state(): NodeState {
    return this.#network.stateOf(this.id);
  }

  /** The running instance, or undefined while the node is killed. */
  get node(): MendlogNode | undefined {
    return this.#node;
  }

  get isStarting(): boolean {
    return this.#start !== undefined;
  }

  /**
   * Whether this node reaches a peer through a fault-injecting proxy. A peer that was added after this node started is
   * reached directly, and so cannot be cut off.
   */
  hasLinkTo(id: string): boolean {
    return this.#linked.includes(id);
  }

  /** Restarts a single node with `join`, unless it has that already, so that the cluster may grow. */
  async prepareToGrow(): Promise<void> {
    if (this.#isAdded || this.#linked.length > 1) return;
    this.#isAdded = true;
    await this.#node?.close();
    this.kill();
    await this.start();
  }

  async start(): Promise<void> {
    this.#start = this.#startNow().finally(() => {
      this.#start = undefined;
    });
    await this.#start;
  }

  async #startNow(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const port = await freePort();
      const peers = await this.#network.connect(this.id, port);
      this.#linked = Object.keys(peers);
      const { [this.id]: advertise, ...others } = peers;
      const place = this.#isAdded ? { peers: others, join: Object.values(peers), advertise } : { peers };
      const own = { id: this.id, dataDir: this.#dataDir, listen: `127.0.0.1:${port}`, ...place };
      try {
        this.#node = await createNode({ ...this.#options, ...own });
        return;
      } catch (thrown) {
        this.#network.setState(this.id, 'killed');
        const { cause } = toMendlogError(thrown);
        if (codeOf(cause) !== 'EADDRINUSE' || attempt >= START_ATTEMPTS_MAX) throw thrown;
      }
    }
  }

  /**
   * Disconnects the node synchronously and copies its data directory for the next start. The old instance is
   * closed in the background.
   */
  kill(): void {
    this.#network.setState(this.id, 'killed');
    const left = this.#dataDir;
    this.#starts++;
    cpSync(left, this.#dataDir, { recursive: true, mode: constants.COPYFILE_FICLONE });
    this.#end(left);
  }

  /** Resolves once all instances of this node have closed. */
  async close(): Promise<void> {
    this.#network.setState(this.id, 'killed');
    await this.#start?.catch(() => undefined);
    this.#end(this.#dataDir);
    await Promise.all(this.#endings);
  }

  #end(dataDir: string): void {
    const node = this.#node;
    if (node === undefined) return;
    this.#node = undefined;
    // Errors from a killed node are irrelevant.
    const ending = Promise.allSettled([node.close()]).then(() => {
      rmSync(dataDir, { recursive: true, force: true });
      this.#endings.delete(ending);
    });
    this.#endings.add(ending);
  }

  get #dataDir(): string {
    return join(this.#folder, `${this.id}-${this.#starts}`);
  }
}
