/** Formats that are both stored and sent between nodes. */

export { isIntactFrame } from '../bytes/verify-frame.js';
export { ClusterIdentityShape } from './cluster-identity-schema.js';
export { add48, low48, RecentFingerprints, watermarkHash } from './fingerprint.js';
export { sealSecret, unsealSecret } from './sealed-secret.js';
export { secretCheckText } from './secret-check.js';
export {
  grantShape,
  ISSUERS_MAX,
  NamePrefix,
  PREFIX_CHARS_MAX,
  TokenEntryShape,
  TokenId,
  TokenName,
} from './token-schemas.js';
