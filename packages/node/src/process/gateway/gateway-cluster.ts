/**
 * Keeps a gateway with its cluster, by the heartbeat responses: it refuses strangers, and follows a cluster that has
 * replaced its own (expected-cluster.ts) or was restored to an earlier epoch.
 */
import { MendlogError } from '@mendlog/core';
import { type ClusterLayout, membersOf, replacementOf } from '@mendlog/core/cluster';
import { type ClusterLabel, labelOf } from '@mendlog/transport/cluster-label';
import { ExpectedCluster } from '@mendlog/transport/expected-cluster';
import type { CommonParts } from '../../peers/common-parts.ts';
import type { Heartbeat } from '../../protocol/heartbeat-messages.ts';

interface GatewayClusterOptions extends CommonParts<'runtime' | 'view' | 'log'> {
  /** The configured URLs, by node ID. */
  readonly nodes: ReadonlyMap<string, string>;
}

type Report = ClusterLayout & { readonly epoch: number };

/**
 * How long the nodes must report an earlier epoch before the gateway follows them. Long enough to reconnect to all
 * nodes, and for one that is merely behind to catch up.
 */
const PATIENCE_MS = 3000;
const CHOICE_MS = 1000;

export class GatewayCluster {
  readonly #options: GatewayClusterOptions;
  readonly #expected: ExpectedCluster;
  /** By node, what it has said on its open connection, or null if that has closed. */
  readonly #seen = new Map<string, { label?: ClusterLabel | undefined } | null>();
  /** The nodes that report an earlier epoch than the gateway's, since `#sinceMs`. */
  readonly #behind = new Map<string, Report>();
  #sinceMs = 0;
  #isReplaced = false;

  constructor(options: GatewayClusterOptions) {
    const { runtime, view, nodes } = options;
    this.#options = options;
    this.#expected = new ExpectedCluster({
      runtime,
      sightings: () =>
        membersOf(view.current).map(({ id }) => {
          const seen = this.#seen.get(id);
          const isReached = seen === undefined ? undefined : seen !== null;
          return {
            url: view.urlOf(id),
            isGiven: nodes.has(id),
            isReached,
            label: seen?.label,
            hasMemberId: true,
          };
        }),
      onChosen: (isReplacement) => {
        this.#isReplaced ||= isReplacement;
        if (isReplacement) view.fetch();
      },
    });
    view.onChange(() => this.#behind.clear());
  }

  get label(): ClusterLabel {
    const { epoch, roster } = this.#options.view.current;
    return { founders: this.#expected.label?.founders ?? [], size: roster.members.length, epoch };
  }

  /** Rejects unless the response is from the gateway's cluster. */
  async admit(heartbeat: Heartbeat): Promise<void> {
    const { view } = this.#options;
    const { node, layout, membership, cluster, votes } = heartbeat;
    const { epoch = 0, isOutside = false, state = view.current } = membership ?? {};
    const size = epoch === 0 ? layout.nodes.length : state.roster.members.length;
    const seen = { label: labelOf(cluster?.identity?.founders, { isInSync: votes, size, epoch }) };
    this.#seen.set(node, seen);
    this.#expected.review();
    await this.#expected.untilSettled(CHOICE_MS);
    const refusal = this.#expected.conflict ?? this.#expected.refusalOf(view.urlOf(node), seen.label);
    // An empty node has usually joined by its next response, which is not worth a warning.
    if (refusal !== undefined && seen.label?.founders.length) throw refusal;
    if (refusal !== undefined || !this.#expected.isSettled || this.#seen.get(node) !== seen)
      throw new MendlogError('UNAVAILABLE', `the cluster of ${node} is not known yet`);
    if (!isOutside) this.#follow(node, { ...layout, epoch });
  }

  onClosed(nodeId: string): void {
    this.#seen.set(nodeId, null);
    this.#expected.review();
  }

  close(): void {
    this.#expected.close();
  }

  #follow(node: string, report: Report): void {
    const { runtime, view } = this.#options;
    if (this.#isReplaced) this.#rewind(report);
    else if (report.epoch >= view.epoch) this.#behind.clear();
    else {
      if (this.#behind.size === 0) this.#sinceMs = runtime.now();
      this.#behind.set(node, report);
      const found = replacementOf({ epoch: view.epoch, nodes: membersOf(view.current) }, [
        ...this.#behind.values(),
      ]);
      if (found !== undefined && runtime.now() >= this.#sinceMs + PATIENCE_MS) this.#rewind(found);
    }
  }

  #rewind({ epoch, nodes, replicationFactor }: Report): void {
    const { view, log } = this.#options;
    this.#isReplaced = false;
    log.warn(
      'all reachable nodes belong to a new cluster or an earlier epoch, as after a restore; the gateway follows them',
      { epoch },
    );
    // If the new cluster is past epoch 0, keep the known members for now: the next heartbeat brings the real ones.
    const ids = epoch === 0 ? nodes : membersOf(view.current).map(({ id }) => id);
    const members = ids.map((id) => ({ id, url: view.urlOf(id), joined: 0 })).filter(({ url }) => url !== '');
    view.rewind({ members, replicationFactor });
  }
}
