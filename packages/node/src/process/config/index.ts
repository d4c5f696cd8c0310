/** Configuration checks that run before a node or gateway starts. Loads neither storage nor the server. */

export { nearestName } from '@mendlog/core';
export { makeDataDir } from '@mendlog/storage/files';
export { isLoopback, ownerProof } from '@mendlog/transport/psk';
export { asClientIssuers } from '../../common/client-issuers.js';
export { clusterSecret, clusterSecrets } from '../../common/cluster-secret.js';
export { parseListen } from '../../common/parse-listen.js';
export { checkNodeId, peersFromText } from '../../common/peer-list.js';
export {
  mergeSettings,
  PATH_KEYS,
  type Source,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfOptions,
  withoutWrapping,
} from './read-config.js';
export type { Config, SettingKey } from './setting-keys.js';
export { dataDirOf, gatewayOptionsOf, nodeOptionsOf } from './settings-to-options.js';
