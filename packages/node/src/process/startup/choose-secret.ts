/**
 * Chooses the secrets of a starting process. The hash secret must be the same on all nodes, so an empty directory
 * takes it from a peer. If an earlier release interpreted the secret differently, that interpretation is followed.
 */
import { type DecodedSecret, type DigestKernel, MendlogError } from '@mendlog/core';
import { type OpenedSecret, openSecret } from '@mendlog/storage/data-dir';
import { sealSecret, unsealSecret } from '@mendlog/storage/formats';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { clusterSecret, connectionKey, isLongEnough, longEnough } from '../../common/cluster-secret.ts';
import { probeNode } from './probe-node.ts';

interface Readings {
  readonly kernel: DigestKernel;
  readonly secrets: DecodedSecret;
  /** The secret that is being rotated out. */
  readonly previous?: DecodedSecret | undefined;
}

export interface ChosenSecrets {
  /** The secret that keys the record hashes. It stays the same when the cluster secret is rotated. */
  readonly hashSecret: Uint8Array;
  /** The secrets that the process accepts. It presents them in this order. */
  readonly accepted: readonly [Uint8Array, ...Uint8Array[]];
  /** The hash secret, encrypted under each accepted secret. Empty if the hash secret is the only accepted one. */
  readonly sealed: readonly string[];
}

const PROBE_MS = 2000;
/**
 * How often a joining node tries its seeds. It cannot open its store without the hash secret, so it waits for a seed
 * that is still starting.
 */
const SEED_ATTEMPTS = 20;
const SEED_PAUSE_MS = 500;

/**
 * Chooses a node's secrets, taking the hash secret from its data directory, or else from its peers. Throws BAD_CONFIG.
 */
export async function chooseSecrets(
  { dataDir, peerUrls, seeds }: { dataDir: string; peerUrls: readonly string[]; seeds: readonly string[] },
  readings: Readings,
): Promise<ChosenSecrets> {
  const { kernel, secrets, previous } = readings;
  // Also try the development key. It is public, so a directory that has only used that key accepts any new secret.
  const development = clusterSecret(undefined, '127.0.0.1');
  const candidates = [...allOf(secrets), ...allOf(previous)];
  const isDevelopment = Buffer.compare(secrets.meant, development) === 0;
  let opened = openSecret(dataDir, kernel, [...candidates, development]);
  if (opened === undefined && seeds.length > 0) opened = await secretOfSeeds(seeds, readings, isDevelopment);
  else if (opened === undefined && !isDevelopment) opened = (await secretOfPeers(peerUrls, readings)).opened;
  return chosenBy(readings, opened);
}

/**
 * Checks a guessed hash secret against the peers. An empty node that starts before its peers has to guess that the
 * current secret is the hash secret. If `hashSecret` may be such a guess and a peer has another, resolves to the
 * secrets that the node should have; otherwise to undefined.
 */
export async function correctGuess(
  { hashSecret, accepted }: ChosenSecrets,
  peerUrls: readonly string[],
  readings: Readings,
): Promise<ChosenSecrets | undefined> {
  const isDevelopment = Buffer.compare(readings.secrets.meant, clusterSecret(undefined, '127.0.0.1')) === 0;
  if (isDevelopment || Buffer.compare(hashSecret, accepted[0]) !== 0) return undefined;
  const found = await Promise.all(peerUrls.map((url) => secretOfPeers([url], readings)));
  const other = found.find(
    ({ opened }) => opened !== undefined && Buffer.compare(opened.hashSecret, hashSecret) !== 0,
  );
  return other && chosenBy(readings, other.opened);
}

function chosenBy(readings: Readings, opened: OpenedSecret | undefined): ChosenSecrets {
  const accepted = acceptedOf(readings, opened?.by);
  const { hashSecret = accepted[0] } = opened ?? {};
  const isPlain = accepted.length === 1 && Buffer.compare(hashSecret, accepted[0]) === 0;
  return {
    hashSecret,
    accepted,
    sealed: isPlain ? [] : accepted.map((secret) => sealSecret(hashSecret, secret, systemRuntime)),
  };
}

/**
 * Chooses a gateway's secrets. `others` are further interpretations of the secret, to try with nodes that come up
 * later, since a gateway has no stored data that would show which one is right.
 */
export async function chooseGatewaySecrets(
  nodeUrls: readonly string[],
  readings: Readings,
): Promise<Pick<ChosenSecrets, 'accepted'> & { readonly others: readonly Uint8Array[] }> {
  const { secrets, previous } = readings;
  const usable = allOf(secrets).filter(isLongEnough);
  const isAmbiguous = secrets.earlier.length + (previous?.earlier.length ?? 0) > 0;
  const found = isAmbiguous ? (await secretOfPeers(nodeUrls, readings)).opened?.by : undefined;
  const accepted = acceptedOf(
    { ...readings, secrets: { ...secrets, meant: usable[0] ?? secrets.meant } },
    found,
  );
  return { accepted, others: usable.filter((other) => other !== accepted[0]) };
}

/**
 * Returns the current and any previous secret. Each is parsed as this release does, unless `found` is an earlier
 * release's interpretation of it.
 */
function acceptedOf(
  { secrets, previous }: Readings,
  found: Uint8Array | undefined,
): ChosenSecrets['accepted'] {
  const chosen = (readings: DecodedSecret) =>
    longEnough(allOf(readings).find((one) => one === found) ?? readings.meant);
  return previous === undefined ? [chosen(secrets)] : [chosen(secrets), chosen(previous)];
}

function allOf(readings: DecodedSecret | undefined): Uint8Array[] {
  return readings === undefined ? [] : [readings.meant, ...readings.earlier];
}

async function secretOfSeeds(
  seeds: readonly string[],
  readings: Readings,
  isDevelopment: boolean,
): Promise<OpenedSecret | undefined> {
  for (let attempt = 1; ; attempt++) {
    const { opened, isRejected } = await secretOfPeers(seeds, readings);
    if (opened !== undefined || (isDevelopment && !isRejected)) return opened;
    if (isRejected || attempt >= SEED_ATTEMPTS) {
      const wrong = isDevelopment
        ? 'it has a cluster secret, and this node was given none'
        : 'it has a different cluster secret';
      const why = isRejected ? wrong : 'no node responds there; give the URL of a current member';
      throw new MendlogError('BAD_CONFIG', `cannot join the cluster at ${seeds.join(', ')}: ${why}`);
    }
    await systemRuntime.pause(SEED_PAUSE_MS);
  }
}

/**
 * Asks the nodes for the hash secret, trying each interpretation of the configured secrets. `opened` is undefined if no
 * reachable node accepts any.
 */
async function secretOfPeers(
  urls: readonly string[],
  { kernel, secrets, previous }: Readings,
): Promise<{ readonly opened: OpenedSecret | undefined; readonly isRejected: boolean }> {
  let isRejected = false;
  // One interpretation at a time, because a node logs a warning for each that it rejects.
  const attempts = urls.map(async (url): Promise<OpenedSecret> => {
    for (const by of [...allOf(secrets), ...allOf(previous)]) {
      const { outcome, heartbeat } = await probeNode(url, connectionKey(kernel, by), { timeoutMs: PROBE_MS });
      if (outcome === 'rejected') continue;
      const hashSecret =
        heartbeat?.sealedSecret === undefined ? by : unsealSecret(heartbeat.sealedSecret, by);
      if (heartbeat === undefined || hashSecret === undefined) throw new Error(`no node responds at ${url}`);
      return { hashSecret, by };
    }
    isRejected = true;
    throw new Error(`${url} did not accept the secret`);
  });
  return { opened: await Promise.any(attempts).catch(() => undefined), isRejected };
}
