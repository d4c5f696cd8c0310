/** What commands need that start a cluster on this machine: its settings, checked before anything starts. */
import type { Config } from '@mendlog/node/config';
import { type ClusterOptions, ClusterProcesses, checkPortsAreFree } from './cluster-processes.js';
import { readConfig } from './config.js';
import { unlessAborted } from './interrupt.js';
import { readSecrets } from './secret.js';

export interface LocalClusterOptions {
  readonly data?: string;
  readonly basePort?: number;
  readonly secretFile?: string;
  readonly config?: string;
}

export interface LocalCluster {
  /** Where the settings have the data, if they say so. */
  readonly dataDir: string | undefined;
  readonly secretFile: string | undefined;
  /** Not started yet. */
  clusterIn(dataDir: string, options?: Pick<ClusterOptions, 'secretFile' | 'env'>): ClusterProcesses;
}

/** A taken port, or a wrong secret, leaves no folder and no process behind. */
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
    clusterIn: (dataDir, options) => new ClusterProcesses({ ...shared, ...options, dataDir }),
  };
}
