export { isLoopback, ownerProof } from '@mendlog/transport/psk';
/** What can be checked before a node or a gateway starts, apart from them: it loads neither storage nor server. */

export { nearestName } from '@mendlog/core';
export { clusterSecret, clusterSecrets } from '../common/cluster-secret.js';
export { peersFromText } from '../common/peer-list.js';
export { makeDataDir } from '../storage/data-folder/make-data-dir.js';
export { dataDirOf, gatewayOptionsOf, nodeOptionsOf } from './options.js';
export {
  mergeSettings,
  PATH_KEYS,
  type Source,
  settingsOfEnvironment,
  settingsOfFile,
  settingsOfOptions,
  withoutWrapping,
} from './read-config.js';
export type { Config, SettingKey } from './settings.js';
