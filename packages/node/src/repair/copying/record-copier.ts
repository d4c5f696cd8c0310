/** What all copying of records by a node shares: its intake, with the rate limit and the pacer, and a link to each peer. */
import { HealingRate } from '@mendlog/core/repair';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Peers } from '../../peers/peer-heartbeats.ts';
import { HealingLink } from './healing-link.ts';
import { HealingPacer } from './healing-pacer.ts';
import { Intake } from './receive-repairs.ts';

interface RecordCopierOptions extends CommonParts<'runtime' | 'store'> {
  readonly peers: {
    readonly view: Pick<Peers['view'], 'epoch' | 'expect'>;
    readonly fitness: Pick<Peers['fitness'], 'latencyTo'>;
    readonly nodeIds: readonly string[];
  };
  /** The configured limit on incoming healing traffic. 0 is no limit. */
  readonly bytesPerSecondMax: number;
  /** The pacer of another copier, to which the client requests of this node are reported. */
  readonly pacer?: HealingPacer;
  readonly isClosed: () => boolean;
}

export class RecordCopier {
  readonly intake: Intake;
  readonly #options: RecordCopierOptions;
  readonly #links = new Map<string, HealingLink>();

  constructor(options: RecordCopierOptions) {
    const { runtime, peers, bytesPerSecondMax } = options;
    this.#options = options;
    this.intake = new Intake({
      ...options,
      view: peers.view,
      rate: new HealingRate(bytesPerSecondMax),
      pacer: options.pacer ?? new HealingPacer(runtime),
    });
  }

  linkTo(nodeId: string): HealingLink {
    const { runtime, peers } = this.#options;
    return this.#links.getOrInsertComputed(nodeId, () => {
      for (const id of this.#links.keys()) if (!peers.nodeIds.includes(id)) this.#links.delete(id);
      const latencyMs = () => peers.fitness.latencyTo(nodeId);
      return new HealingLink({ runtime, intake: this.intake, latencyMs });
    });
  }
}
