/** Sends a per-node request, such as for jobs, to all nodes: through a gateway, or to each directly. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { RunningCluster } from '../connection/connect-cluster.js';
import { type RestCall, restCall } from '../connection/rest-call.js';
import { shownUrl } from '../terminal/format-numbers.js';

interface Kernels {
  readonly nodes: readonly { readonly node: string }[];
  readonly unreachable?: readonly string[];
}

/** A URL, and the IDs of the nodes that its responses cover. */
interface Route {
  url: string;
  readonly ids: readonly string[];
}

export class EveryNode {
  /** One route per node, or a single route that covers all nodes. */
  readonly #routes: readonly Route[];
  readonly #addresses: readonly string[];
  readonly #signal: AbortSignal;
  readonly #missing: Set<string>;

  private constructor(routes: readonly Route[], { addresses, health }: RunningCluster, signal: AbortSignal) {
    this.#routes = routes;
    this.#addresses = addresses;
    this.#missing = new Set(health.nodes.filter(({ status }) => status === 'DOWN').map(({ id }) => id));
    this.#signal = signal;
  }

  static async of(cluster: RunningCluster, signal: AbortSignal): Promise<EveryNode> {
    const { url, health } = cluster;
    const first = await routeAt(url, signal);
    if (first.ids.length >= health.nodes.length) return new EveryNode([first], cluster, signal);
    const alive = health.nodes.filter(({ status }) => status !== 'DOWN');
    // Nodes are listed with http:// even if they serve HTTPS. Assume that they do only if the user's HTTPS URL has a
    // node's port: on another port, a proxy provides the HTTPS.
    const { protocol, port } = new URL(url);
    const isSecured =
      protocol === 'https:' && alive.some((node) => new URL(shownUrl(node.url, true)).port === port);
    const routes = alive.map((node) => ({ url: shownUrl(node.url, isSecured), ids: [node.id] }));
    return new EveryNode(routes, cluster, signal);
  }

  /** The nodes that no response covers, including those that a response lists as unreachable. */
  get missing(): readonly string[] {
    return [...this.#missing].sort();
  }

  /**
   * Sends a request to all nodes, and returns the responses. Rejects with UNREACHABLE if no node responds, or with the
   * error that a node returns.
   */
  async request<Body extends object>(path: string, call: Omit<RestCall, 'signal'> = {}): Promise<Body[]> {
    const responses = await Promise.all(
      this.#routes.map(async (route) => {
        const send = () =>
          restCall<Body>(`${route.url}${path}`, { ...call, signal: this.#signal }).catch(unlessUnreachable);
        const response = (await send()) ?? ((await this.#reroute(route)) ? await send() : undefined);
        if (response === undefined) this.#missing.add(route.url);
        return response === undefined ? [] : [response];
      }),
    );
    for (const response of responses.flat())
      for (const node of unreachableIn(response)) this.#missing.add(node);
    if (responses.flat().length > 0) return responses.flat();
    throw new MendlogError(
      'UNREACHABLE',
      `no response from any of ${this.#routes.map(({ url }) => url).join(', ')}`,
    );
  }

  /** Warns on stderr that the results are incomplete. */
  warnUnreachable(what: string): void {
    if (this.missing.length > 0)
      process.stderr.write(
        `${this.missing.join(', ')} cannot be reached: ${what} stored there are not included\n`,
      );
  }

  /** Switches a route to another of the user's addresses that covers the same nodes. Returns false if there is none. */
  async #reroute(route: Route): Promise<boolean> {
    for (const url of this.#addresses.filter((address) => address !== route.url)) {
      const other = await routeAt(url, this.#signal).catch(() => this.#signal.throwIfAborted());
      if (other?.ids.join() !== route.ids.join()) continue;
      route.url = url;
      return true;
    }
    return false;
  }
}

/** Finds out which nodes a URL responds for, all or only itself, with the cheapest request that shows this. */
async function routeAt(url: string, signal: AbortSignal): Promise<Route> {
  const { nodes, unreachable = [] } = await restCall<Kernels>(`${url}/api/merkle/health`, { signal });
  return { url, ids: [...nodes.map(({ node }) => node), ...unreachable].sort() };
}

function unlessUnreachable(thrown: unknown): undefined {
  const error = toMendlogError(thrown);
  if (error.code !== 'UNREACHABLE') throw error;
}

function unreachableIn(response: object): readonly string[] {
  return 'unreachable' in response && Array.isArray(response.unreachable) ? response.unreachable : [];
}
