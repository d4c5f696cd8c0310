/** A gateway: the API of the cluster in a process of its own, which stores nothing. */

import { type ClusterLayout, layoutChange, layoutText } from '@mendlog/core';
import { loadKernel } from '@mendlog/merkle';
import { systemNetwork } from '@mendlog/transport/websocket';
import { AdmissionControl } from '../access/admission-control.js';
import { Access, type AccessMode, accessMode } from '../access/authentication.js';
import type { LimitOptions } from '../access/rate-limiter.js';
import { OriginGuard, type SiteOptions } from '../api/origin-guard.js';
import { createApiServer, type HttpTimeouts } from '../api/server.js';
import type { CertificateFiles } from '../api/tls-certificates.js';
import type { NodeCalls } from '../calls/all-calls.js';
import { authorizedHandlers } from '../calls/authorization/authorized-handlers.js';
import { batchHandlers } from '../calls/batches/handlers.js';
import { clusterOnGateway } from '../calls/cluster/handlers.js';
import { Nodes } from '../calls/cluster-nodes.js';
import { hintsOnGateway } from '../calls/hints/handlers.js';
import { jobsOnGateway } from '../calls/jobs/handlers.js';
import { merkleOnGateway } from '../calls/merkle/handlers.js';
import { partitionsOnGateway } from '../calls/partitions/handlers.js';
import { processHandlers, type Supervisor } from '../calls/processes/handlers.js';
import { recordHandlers } from '../calls/records/handlers.js';
import { tokenHandlers } from '../calls/tokens/handlers.js';
import { clusterSecrets, connectionKey, type PlaintextFrom } from '../common/cluster-secret.js';
import { type Log, logOf } from '../common/log.js';
import { NODE_DEFAULTS } from '../common/node-defaults.js';
import { parseListen } from '../common/parse-listen.js';
import { checkPeers } from '../common/peer-list.js';
import { Clocks } from '../replication/membership/clock-skew.js';
import { Peers } from '../replication/membership/peer-liveness.js';
import { Placement } from '../replication/membership/placement.js';
import { TokenStore } from '../replication/tokens/token-store.js';
import { chooseGatewaySecret } from '../startup/choose-secret.js';
import { gatewayRecords } from './gateway-records.js';

export interface GatewayOptions {
  /** One or more `host:port`: every path answers on each of them. */
  readonly listen: readonly string[];
  /** URL by node id. */
  readonly nodes: Readonly<Record<string, string>>;
  /** As text, or as the bytes of its file. */
  readonly secret?: string | Uint8Array | undefined;
  readonly replicationFactor?: number;
  /** tokens: whoever has none is refused. open, unless told: whoever reaches the gateway may do everything. */
  readonly access?: AccessMode | undefined;
  /** Certificate files for HTTPS, on the same port. */
  readonly tls?: CertificateFiles | undefined;
  /** What one token, or one address without a token, may ask for. */
  readonly limits?: LimitOptions | undefined;
  /** From where the binary endpoint takes connections without TLS: from loopback only, unless told. */
  readonly plaintext?: PlaintextFrom;
  readonly httpTimeouts?: Partial<HttpTimeouts>;
  /** Pages of which sites may call it, and by which names it may be asked. */
  readonly http?: SiteOptions | undefined;
  readonly log?: Log;
  /** Whoever has started the nodes, and lets people kill them to watch the cluster heal. */
  readonly supervisor?: Supervisor | undefined;
}

export interface Gateway extends AsyncDisposable {
  readonly urls: readonly string[];
  close(): Promise<void>;
}

/** A gateway is none of the nodes: it is the id of no one. */
const NO_NODE = '';

/** Resolves when it listens. Rejects with BAD_CONFIG, and has then left nothing running. */
export async function createGateway(options: GatewayOptions): Promise<Gateway> {
  checkPeers(options.nodes, 'nodes');
  const addresses = options.listen.map(parseListen);
  const [secrets] = addresses.map(({ host }) => clusterSecrets(options.secret, host));
  if (secrets === undefined) throw new TypeError('listen is empty: give at least one host:port');
  const access = accessMode(options.access, options.secret);
  const kernel = loadKernel();
  const log = logOf(options.log);
  const nodes = new Map(Object.entries(options.nodes));
  const layout = {
    nodes: [...nodes.keys()].sort(),
    replicationFactor: options.replicationFactor ?? NODE_DEFAULTS.replicationFactor,
  };
  const placement = new Placement(layout.nodes, layout.replicationFactor);
  const { secret, others } = await chooseGatewaySecret([...nodes.values()], { kernel, secrets });
  const { token, psk } = connectionKey(kernel, secret);
  const otherKeys = others.map((other) => connectionKey(kernel, other));
  const { runtime } = systemNetwork;
  const peers = new Peers<NodeCalls>({ ...systemNetwork, self: NO_NODE, nodes, token, psk, otherKeys, log });
  const clocks = new Clocks({ runtime, peers, log });
  warnOfOtherLayouts(peers, layout, log);
  const asked = new Nodes(peers, placement);
  const records = gatewayRecords(asked, placement);
  const nowMs = () => clocks.stampMs();
  const tokens = new TokenStore({ peers, log, nowMs });
  const answers = {
    records: recordHandlers(runtime, records),
    batches: batchHandlers(records),
    partitions: partitionsOnGateway(asked),
    cluster: clusterOnGateway(asked, { runtime, placement, clocks }),
    merkle: merkleOnGateway(asked),
    hints: hintsOnGateway(asked),
    antiEntropy: jobsOnGateway(asked),
    tokens: tokenHandlers(runtime, tokens, nowMs),
    processes: processHandlers(options.supervisor),
  };
  const server = createApiServer({
    answers,
    answersFor: (identity) => authorizedHandlers(identity, { runtime, answers, records }),
    access: new Access({ mode: access, tokens, secret, peerToken: token }),
    limits: options.limits,
    certificates: options.tls,
    // What it passes on is for the nodes to refuse.
    gate: new AdmissionControl({ isBusy: () => false }),
    token,
    psk,
    plaintext: options.plaintext,
    sites: new OriginGuard(options.http ?? {}, nodes.values()),
    log,
    timeouts: options.httpTimeouts,
  });
  const close = async () => {
    await server.close();
    await clocks.close();
    peers.close();
  };
  try {
    await peers.firstContact();
    await tokens.settled();
    const urls: string[] = [];
    for (const address of addresses) urls.push(await server.listen(address));
    return { urls, close, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Of nodes that it was not given a gateway tells nothing, and with another factor it misjudges their health. */
function warnOfOtherLayouts(peers: Peers, own: ClusterLayout, log: Log): void {
  const told = new Set<string>();
  peers.onHeartbeat((nodeId, { layout }) => {
    if (layout === undefined || told.has(nodeId) || layoutChange(layout, own) === 'none') return;
    told.add(nodeId);
    log.warn(`${nodeId} was started with ${layoutText(layout)}, and this gateway with ${layoutText(own)}`);
  });
}
