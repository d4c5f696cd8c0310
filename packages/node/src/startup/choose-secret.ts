/**
 * Which reading of the cluster secret a process uses. All of a cluster have to use the same: where an earlier version read
 * it otherwise, what the nodes have stored is keyed with that, and so whoever joins them, a replaced disk too, goes on with it.
 */
import type { DigestKernel, SecretReadings } from '@mendlog/core';
import { Connection, type ConnectionKey } from '@mendlog/transport/connection';
import type { NodeCalls } from '../calls/all-calls.js';
import { connectionKey, isLongEnough, longEnough } from '../common/cluster-secret.js';
import { secretOfFolder } from '../storage/data-folder/secret-of-folder.js';

interface Readings {
  readonly kernel: DigestKernel;
  readonly secrets: SecretReadings;
}

/** That of the node's data, else that of its peers. Throws BAD_CONFIG for a secret that is too short. */
export async function chooseSecret(
  { dataDir, peerUrls }: { dataDir: string; peerUrls: readonly string[] },
  readings: Readings,
): Promise<Uint8Array> {
  const { meant, earlier } = readings.secrets;
  if (earlier.length === 0) return meant;
  return longEnough(secretOfFolder(dataDir, readings) ?? (await secretOfPeers(peerUrls, readings)) ?? meant);
}

/** That of the nodes, and those to try with nodes that come later: a gateway has no data that would tell. */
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

/** Undefined where no node is there that takes any of them. */
async function secretOfPeers(
  urls: readonly string[],
  { kernel, secrets: { meant, earlier } }: Readings,
): Promise<Uint8Array | undefined> {
  const attempts = [meant, ...earlier].flatMap((secret) =>
    urls.map(async (url) => {
      if (await isTaken(url, connectionKey(kernel, secret))) return secret;
      throw new Error(`${url} does not take it`);
    }),
  );
  return await Promise.any(attempts).catch(() => undefined);
}

async function isTaken(url: string, key: ConnectionKey): Promise<boolean> {
  let connection: Connection<NodeCalls> | undefined;
  const isOpen = await new Promise<boolean>((resolve) => {
    connection = new Connection({ url, ...key, onOpen: () => resolve(true), onClose: () => resolve(false) });
  });
  connection?.close();
  return isOpen;
}
