/** Sends a per-node request, such as for jobs, to all nodes: through a gateway, or to each directly. */
import { MendlogError, toMendlogError } from '@mendlog/core';
import type { Health } from '@mendlog/node';
import { type RestCall, restCall } from '../connection/rest-call.js';
import { shownUrl } from '../terminal/format-numbers.js';

interface Kernels {
  readonly nodes: readonly object[];
  readonly unreachable?: readonly string[];
}

export class EveryNode {
  /** One URL per node, or a single URL that covers all nodes. */
  readonly #urls: readonly string[];
  readonly #signal: AbortSignal;
  readonly #missing: Set<string>;

  private constructor(urls: readonly string[], missing: Iterable<string>, signal: AbortSignal) {
    this.#urls = urls;
    this.#missing = new Set(missing);
    this.#signal = signal;
  }

  static async of(
    { url, health }: { readonly url: string; readonly health: Health },
    signal: AbortSignal,
  ): Promise<EveryNode> {
    const down = health.nodes.filter(({ status }) => status === 'DOWN').map(({ id }) => id);
    // The cheapest request that shows whether this URL responds for all nodes or only for itself.
    const { nodes, unreachable = [] } = await restCall<Kernels>(`${url}/api/merkle/health`, { signal });
    const coversAllNodes = nodes.length + unreachable.length >= health.nodes.length;
    const alive = health.nodes.filter(({ id }) => !down.includes(id));
    // Nodes are listed with http:// even if they serve HTTPS. On another port, the HTTPS is that of a proxy.
    const { protocol, port } = new URL(url);
    const isSecured =
      protocol === 'https:' && alive.some((node) => new URL(shownUrl(node.url, true)).port === port);
    return new EveryNode(
      coversAllNodes ? [url] : alive.map((node) => shownUrl(node.url, isSecured)),
      down,
      signal,
    );
  }

  /** The nodes that no response covers, including those that a response lists as unreachable. */
  get missing(): readonly string[] {
    return [...this.#missing].sort();
  }

  /** Rejects with UNREACHABLE if no node responds, or with the error that a node returns. */
  async request<Body extends object>(path: string, call: Omit<RestCall, 'signal'> = {}): Promise<Body[]> {
    const responses = await Promise.all(
      this.#urls.map(async (url) => {
        try {
          return [await restCall<Body>(`${url}${path}`, { ...call, signal: this.#signal })];
        } catch (thrown) {
          const error = toMendlogError(thrown);
          if (error.code !== 'UNREACHABLE') throw error;
          this.#missing.add(url);
          return [];
        }
      }),
    );
    for (const response of responses.flat())
      for (const node of unreachableIn(response)) this.#missing.add(node);
    if (responses.flat().length > 0) return responses.flat();
    throw new MendlogError('UNREACHABLE', `no response from any of ${this.#urls.join(', ')}`);
  }

  /** Warns on stderr that the results are incomplete. */
  warnUnreachable(what: string): void {
    if (this.missing.length > 0)
      process.stderr.write(
        `${this.missing.join(', ')} cannot be reached: ${what} stored there are not included\n`,
      );
  }
}

function unreachableIn(response: object): readonly string[] {
  return 'unreachable' in response && Array.isArray(response.unreachable) ? response.unreachable : [];
}
