/** Three nodes that stay, and a fourth that is added and removed in turn. */
import { type Client, createClient } from '@mendlog/client';
import { freePort, freePorts } from '@mendlog/node/free-ports';
import type { Run } from './run.js';
import { ServedNode } from './served-node.js';

/** A change takes four epochs, and three more if a busy node makes it start over once. */
const EPOCHS_MAX = 7;

export class Members implements AsyncDisposable {
  readonly founders: readonly ServedNode[];
  readonly client: Client;
  readonly #run: Run;
  #extra: ServedNode | undefined;
  #isAdding = false;
  #lastNumber = 3;

  static async create(run: Run): Promise<Members> {
    return new Members(run, await freePorts(3));
  }

  private constructor(run: Run, ports: readonly number[]) {
    const flags = ports.flatMap((port, i) => ['--peer', `node${i + 1}=http://127.0.0.1:${port}`]);
    this.#run = run;
    this.founders = ports.map((port, i) => new ServedNode(run, { id: `node${i + 1}`, port, flags }));
    this.client = createClient({ nodes: this.founders.map(({ url }) => url) });
  }

  /** Loses all nodes with their disks, and starts an empty cluster at the same addresses. */
  async found(): Promise<void> {
    await Promise.all([this.#dismissExtra(), ...this.founders.map((node) => node.stop())]);
    for (const node of this.founders) node.wipe();
    await Promise.all(this.founders.map((node) => node.start()));
    await this.healthy();
  }

  async healthy(): Promise<void> {
    for (const node of this.founders) await this.#run.until('a healthy cluster', () => node.expectHealthy());
  }

  async planChange(): Promise<void> {
    this.#isAdding = this.#extra === undefined;
    if (!this.#isAdding) return;
    const flags = this.founders.flatMap(({ url }) => ['--join', url]);
    this.#extra = new ServedNode(this.#run, {
      id: `node${++this.#lastNumber}`,
      port: await freePort(),
      flags,
    });
    await this.#extra.start();
  }

  /** Begins the planned change if necessary. Rejects with its state unless it is committed. */
  async advance(): Promise<void> {
    const id = this.#extra?.id ?? '';
    const { change, epoch, nodes } = await this.client.cluster.status();
    const problems = nodes.flatMap((node) =>
      node.problem === undefined ? [] : `${node.id}: ${node.problem}`,
    );
    if (change !== undefined) throw new Error([`${change.phase} in epoch ${epoch}`, ...problems].join('; '));
    if (nodes.some((node) => node.id === id && node.role === 'member') === this.#isAdding) return;
    await this.client.cluster.change({
      [this.#isAdding ? 'add' : 'remove']: [id],
      signal: AbortSignal.timeout(2000),
    });
  }

  async finishChange(): Promise<void> {
    const epochOf = async () =>
      (await this.#run.until('the members', () => this.client.cluster.status())).epoch;
    const first = await epochOf();
    await this.#run.until('a membership change', () => this.advance());
    const epochs = (await epochOf()) - first;
    if (epochs > EPOCHS_MAX)
      throw new Error(`a membership change kept starting over without a fault, for ${epochs} epochs`);
    this.#run.count('membership changes');
    if (!this.#isAdding) await this.#dismissExtra();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([
      this.client.close(),
      this.#dismissExtra(),
      ...this.founders.map((node) => node[Symbol.asyncDispose]()),
    ]);
  }

  async #dismissExtra(): Promise<void> {
    const extra = this.#extra;
    this.#extra = undefined;
    await extra?.[Symbol.asyncDispose]();
  }
}
