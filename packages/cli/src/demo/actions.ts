/** The console's demo actions. They run in the demo's own process, so no node or gateway can perform them. */
import { MendlogError } from '@mendlog/core';
import type { DemoAction, DemoState } from '@mendlog/node';
import { type ClusterProcesses, NODE_IDS } from '../local-cluster/cluster-processes.ts';
import { GatewayApi } from '../local-cluster/gateway-api.ts';
import { counted } from '../terminal/format-numbers.ts';
import { BlockCorrupter } from './corrupt-block.ts';
import type { Stage } from './scenario.ts';
import { TRAFFIC, Traffic } from './traffic.ts';

export class DemoActions {
  readonly #cluster: ClusterProcesses;
  readonly #api: GatewayApi;
  readonly #traffic: Traffic;
  readonly #corrupter: BlockCorrupter;
  #isBusy = false;

  constructor({ cluster, client, signal }: Pick<Stage, 'cluster' | 'client' | 'signal'>) {
    this.#cluster = cluster;
    this.#api = new GatewayApi(cluster.gatewayUrl, signal);
    this.#traffic = new Traffic(client, signal);
    this.#corrupter = new BlockCorrupter(cluster, this.#traffic, signal);
  }

  async demo(): Promise<DemoState> {
    return { isAvailable: true, isWriting: this.#traffic.isWriting };
  }

  async act({ action, node }: DemoAction): Promise<string> {
    switch (action) {
      case 'startWriting':
        await this.#traffic.prepare();
        this.#traffic.start();
        return `Writing ${TRAFFIC.linesPerSecond} lines per second to ${TRAFFIC.partition}, for ${TRAFFIC.minutesMax} minutes.`;
      case 'stopWriting':
        this.#traffic.stop();
        return 'Stopped writing.';
      case 'read': {
        const records = await this.#withAllNodes(() => this.#traffic.readAll());
        return `Read ${counted(records, 'record')} of ${TRAFFIC.partition} at ALL, which repairs any that a replica lacks.`;
      }
      case 'corrupt': {
        const id = NODE_IDS.find((one) => one === node);
        if (id === undefined)
          throw new MendlogError('BAD_REQUEST', `node must be one of ${NODE_IDS.join(', ')}`);
        return await this.#withAllNodes(() => this.#corrupter.corrupt(id));
      }
    }
  }

  /**
   * Runs an action that needs all three nodes to be up. Rejects while another such action runs, so that quick clicks
   * cannot corrupt every copy of a block.
   */
  async #withAllNodes<Result>(work: () => Promise<Result>): Promise<Result> {
    const stopped = NODE_IDS.filter((id) => !this.#cluster.isRunning(id));
    if (stopped.length > 0)
      throw new MendlogError('BAD_REQUEST', `start ${stopped.join(' and ')} first: this needs all replicas`);
    if (this.#isBusy) throw new MendlogError('BAD_REQUEST', 'wait for the previous action to finish');
    this.#isBusy = true;
    try {
      await this.#api.waitForHealth('UP');
      return await work();
    } finally {
      this.#isBusy = false;
    }
  }
}
