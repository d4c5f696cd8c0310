/** One client that sets anew, now and then, what partitions keep. */
import type { PartitionSettings } from '@mendlog/core';
import {
  type ClusterContext,
  type EntryOutcome,
  nodeOf,
  type SimulatedNode,
} from '../node/cluster-context.js';
import { serveChange } from '../node/frontend.js';
import { RunClient } from './run-client.js';

const THINK_US_MAX = 300_000;
/** More than there will ever be. */
const BYTES_ENOUGH = 1_000_000_000;
/** Some records get as old as that in a run, and none as old as an hour. */
const AGES_MS = [800, 3_600_000] as const;

export class RetentionClient extends RunClient {
  readonly id = 'operator';
  readonly #context: ClusterContext;
  #changes = 0;

  constructor(context: ClusterContext) {
    super();
    this.#context = context;
  }

  readAll(): void {}

  scanAll(): void {}

  protected proceed(): void {
    const { random, scheduler } = this.#context;
    scheduler.after(random.below(THINK_US_MAX), () => {
      if (!this.isStopped) this.#configure();
    });
  }

  #configure(): void {
    const { counts, network, random, scenario, trace } = this.#context;
    const partition = random.of(scenario.partitions);
    const settings = this.#settings();
    network.call<SimulatedNode, EntryOutcome>({
      from: this,
      to: nodeOf(this.#context, random.of(scenario.nodeIds)),
      timeoutUs: 4 * scenario.writeTimeoutUs,
      serve: (node, answer) => serveChange(node, { change: 'configure', partition, settings }, answer),
      done: (answer) => {
        const outcome = answer.ok ? answer.value : 'unknown';
        if (outcome === 'changed') counts.changes += 1;
        trace.note(this.id, `configure ${partition}: ${outcome}`);
        this.proceed();
      },
    });
  }

  /** No two are the same: whoever sees one knows whose it is. */
  #settings(): PartitionSettings {
    const { random } = this.#context;
    const maxRecords = random.chance(0.7) ? random.of([2, 4, 8, 16]) : undefined;
    const maxAgeMs = random.chance(0.7) ? random.of(AGES_MS) : undefined;
    return { retention: { maxRecords, maxAgeMs, maxBytes: BYTES_ENOUGH + this.#changes++ } };
  }
}
