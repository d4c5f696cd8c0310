/**
 * Chooses how to interpret the cluster secret, which must be the same on all nodes. If an earlier release
 * interpreted it differently, stored data is keyed that way, so new nodes and replaced disks must follow.
 */
import type { DigestKernel, SecretReadings } from '@mendlog/core';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import type { NodeCalls } from '../calls/all-calls.js';
import { connectionKey, isLongEnough, longEnough } from '../common/cluster-secret.js';
import { secretOfFolder } from '../storage/data-dir/stored-secret.js';

interface Readings {
  readonly kernel: DigestKernel;
  readonly secrets: SecretReadings;
}

/** Prefers the interpretation used by the node's data, then its peers'. Throws BAD_CONFIG if too short. */
export async function chooseSecret(
  { dataDir, peerUrls }: { dataDir: string; peerUrls: readonly string[] },
  readings: Readings,
): Promise<Uint8Array> {
  const { meant, earlier } = readings.secrets;
  if (earlier.length === 0) return meant;
  return longEnough(secretOfFolder(dataDir, readings) ?? (await secretOfPeers(peerUrls, readings)) ?? meant);
}

/** Returns the nodes' interpretation, plus others to try with late nodes: a gateway has no data to check. */
export async function chooseGatewaySecret(
  nodeUrls: readonly string[],
  readings: Readings,
): Promise<{ secret: Uint8Array; others: readonly Uint8Array[] }> {
  const { meant, earlier } = readings.secrets;
  if (earlier.length === 0) return { secret: meant, others: [] };
  const usable = [meant, ...earlier].filter(isLongEnough);
  const secret = (await secretOfPeers(nodeUrls, readings)) ?? usable[0] ?? meant;
  return { secret, others: usable.filter((other) => other !== secret) };
}

/** Returns undefined if no reachable node accepts any interpretation. */
async function secretOfPeers(
  urls: readonly string[],
  { kernel, secrets: { meant, earlier } }: Readings,
): Promise<Uint8Array | undefined> {
  // One interpretation at a time, because a node logs a warning for each that it rejects.
  const attempts = urls.map(async (url) => {
    for (const secret of [meant, ...earlier]) {
      const outcome = await tryKey(url, connectionKey(kernel, secret));
      if (outcome === 'accepted') return secret;
      if (outcome === 'unreachable') break;
    }
    throw new Error(`${url} did not accept the secret`);
  });
  return await Promise.any(attempts).catch(() => undefined);
}

async function tryKey(url: string, key: ConnectionKey): Promise<'accepted' | 'rejected' | 'unreachable'> {
  let connection: Connection<NodeCalls> | undefined;
  const isOpen = await new Promise<boolean>((resolve) => {
    connection = new Connection({ url, ...key, onOpen: () => resolve(true), onClose: () => resolve(false) });
  });
  const isRejected = connection?.failure?.code === 'UNAUTHORIZED';
  connection?.close();
  if (isOpen) return 'accepted';
  return isRejected ? 'rejected' : 'unreachable';
}
