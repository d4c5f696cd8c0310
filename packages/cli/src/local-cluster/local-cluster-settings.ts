/** Loads and validates the settings of commands that start a local cluster. */
import type { Config } from '@mendlog/node/config';
import { readConfig } from '../common/config.ts';
import { readSecrets } from '../common/secret.ts';
import { unlessAborted } from '../common/signals.ts';
import { type ClusterOptions, checkPortsAreFree } from './cluster-processes.ts';

export interface LocalClusterOptions {
  readonly data?: string;
  readonly basePort?: number;
  readonly secretFile?: string;
  readonly config?: string;
}

/** The data directory is undefined unless one is configured. */
export type LocalCluster = Pick<Config, 'dataDir' | 'access'> & Omit<ClusterOptions, 'dataDir'>;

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
  const { dataDir, access } = config;
  return { dataDir, access, basePort: config['ports.base'], secretFile: config.secretFile, configFile };
}
