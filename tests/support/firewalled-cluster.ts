// Four nodes with three replicas, and a gateway. A firewall can keep clients from the addresses that the nodes advertise.
import { join } from 'node:path';
import { createNode, type MendlogNode } from '@mendlog/embedded';
import { createGateway, type Gateway } from '@mendlog/node';
import { Link, LinkGate, type LinkMode } from '@mendlog/testing/link';
import { type Command, mendlog, untilPrinted } from './command.ts';
import { eventually } from './eventually.ts';
import { freeBasePort } from './ports.ts';
import { temporaryFolder } from './temporary-folder.ts';

export const NODE_IDS = ['n1', 'n2', 'n3', 'n4'];

export interface Forward extends Disposable {
  readonly url: string;
  /** Applies to clients only. `hold` drops their packets. */
  set(mode: LinkMode): void;
  /** Closes the connections, and leads new ones to this URL. */
  leadTo(url: string): void;
}

/** A TCP proxy. */
export async function startForward(target: string): Promise<Forward> {
  const [forNodes, forClients] = [new LinkGate(), new LinkGate()];
  const link = new Link({ out: forNodes, back: forNodes }, { out: forClients, back: forClients });
  const leadTo = (url: string): void => {
    link.setTarget(Number(new URL(url).port));
    link.disconnect();
  };
  leadTo(target);
  return {
    url: `http://127.0.0.1:${await link.listen()}`,
    set(mode) {
      forClients.set(mode);
      link.enforce();
    },
    leadTo,
    [Symbol.dispose]: () => link.close(),
  };
}

export class FirewalledCluster {
  readonly #folder = temporaryFolder();
  readonly #advertised = new Map<string, Forward>();
  readonly #nodes = new Map<string, MendlogNode>();
  readonly #processes = new Map<string, Command>();
  #separate: readonly string[] = [];
  #gateway: Gateway | undefined;
  #basePort = 0;
  #worker: string | undefined;

  /** `worker` names a node that runs in a worker thread, and `processes` those that run in processes of their own. */
  async open({
    worker,
    processes = [],
  }: {
    readonly worker?: string;
    readonly processes?: readonly string[];
  } = {}): Promise<void> {
    this.#separate = processes;
    this.#worker = worker;
    this.#basePort = await freeBasePort();
    for (const id of NODE_IDS) this.#advertised.set(id, await startForward(this.urlOf(id)));
    await Promise.all(NODE_IDS.map((id) => this.start(id)));
    await this.start('gateway');
    await this.untilUp();
  }

  /** The address of a node or of the `gateway` that the firewall leaves open. */
  urlOf(id: string): string {
    return `http://127.0.0.1:${this.#basePort + 1 + NODE_IDS.indexOf(id)}`;
  }

  get peers(): Record<string, string> {
    return Object.fromEntries([...this.#advertised].map(([id, { url }]) => [id, url]));
  }

  node(id: string): MendlogNode {
    return this.#nodes.get(id) as MendlogNode;
  }

  /** Sends a signal to a node that has its own process. */
  signal(id: string, signal: NodeJS.Signals): void {
    this.#processes.get(id)?.kill(signal);
  }

  setFirewall(mode: LinkMode, ids = NODE_IDS): void {
    for (const id of ids) this.#advertised.get(id)?.set(mode);
  }

  async start(id: string): Promise<void> {
    const { peers } = this;
    const [listen, dataDir] = [new URL(this.urlOf(id)).host, join(this.#folder.path, id)];
    if (id === 'gateway') this.#gateway = await createGateway({ listen: [listen], nodes: peers });
    else if (this.#separate.includes(id)) {
      const others = Object.entries(peers).flatMap(([peer, url]) => ['--peer', `${peer}=${url}`]);
      const args = ['--id', id, '--data', dataDir, '--listen', listen, ...others, '--stop-with-stdin'];
      const command = mendlog(['serve', ...args]);
      this.#processes.set(id, command);
      await untilPrinted(command, ' listens on ', 'stdout');
    } else this.#nodes.set(id, await createNode({ id, dataDir, listen, peers, worker: id === this.#worker }));
  }

  async stop(id: string): Promise<void> {
    await this.#processes.get(id)?.[Symbol.asyncDispose]();
    await (id === 'gateway' ? this.#gateway : this.#nodes.get(id))?.close();
  }

  async untilUp(): Promise<void> {
    for (const id of ['gateway', ...NODE_IDS])
      await eventually(
        `${id} to report UP`,
        async () => (await fetch(`${this.urlOf(id)}/api/health`)).json(),
        ({ status }) => status === 'UP',
      );
  }

  async close(): Promise<void> {
    for (const forward of this.#advertised.values()) forward[Symbol.dispose]();
    await Promise.all(['gateway', ...NODE_IDS].map((id) => this.stop(id)));
    this.#folder[Symbol.dispose]();
  }
}
