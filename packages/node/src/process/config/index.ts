/** Configuration checks that run before a node or gateway starts. Loads neither storage nor the server. */

export { makeDataDir } from '@mendlog/storage/files';
export { isLoopback, ownerProof } from '@mendlog/transport/psk';
export { asClientIssuers } from '../../common/client-issuers.ts';
export { clusterSecrets } from '../../common/cluster-secret.ts';
export { parseListen } from '../../common/parse-addresses.ts';
export { checkNodeId, peersFromText } from '../../common/peer-list.ts';
export { watchFiles } from '../../common/watch-files.ts';
export {
  mergeSettings,
  PATH_KEYS,
  type Source,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfOptions,
  withoutWrapping,
} from './read-config.ts';
export type { Config, SettingKey } from './setting-keys.ts';
export { dataDirOf, gatewayOptionsOf, nodeOptionsOf } from './settings-to-options.ts';
