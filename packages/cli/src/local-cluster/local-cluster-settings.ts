/** Loads and validates the settings of commands that start a local cluster. */
import type { Config } from '@mendlog/node/config';
import { readConfig } from '../common/config.ts';
import { readSecrets } from '../common/secret.ts';
import { unlessAborted } from '../common/signals.ts';
import { type ClusterOptions, ClusterProcesses, checkPortsAreFree } from './cluster-processes.ts';

export interface LocalClusterOptions {
  readonly data?: string;
  readonly basePort?: number;
  readonly secretFile?: string;
  readonly config?: string;
}

export interface LocalCluster {
  /** The configured data directory, if any. */
  readonly dataDir: string | undefined;
  readonly secretFile: string | undefined;
  readonly access: Config['access'];
  /** Creates the cluster without starting it. */
  clusterIn(dataDir: string, options?: Pick<ClusterOptions, 'secretFile' | 'env'>): ClusterProcesses;
}

/**
 * Loads the settings of a local cluster. Checks the ports and the secret before anything is created, so that a failure
 * leaves no directory or process behind.
 */
export async function localCluster(
  { basePort, data, secretFile, config: configFile }: LocalClusterOptions,
  signal: AbortSignal,
): Promise<LocalCluster> {
  const config: Config = readConfig({ 'ports.base': basePort, dataDir: data, secretFile }, configFile);
  readSecrets(config.secretFile);
  await unlessAborted(signal, checkPortsAreFree(config['ports.base']));
  const shared = { basePort: config['ports.base'], secretFile: config.secretFile, configFile };
  return {
    dataDir: config.dataDir,
    secretFile: config.secretFile,
    access: config.access,
    clusterIn: (dataDir, options) => new ClusterProcesses({ ...shared, ...options, dataDir }),
  };
}
