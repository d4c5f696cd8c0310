/** Formats that are both stored and sent between nodes. */

export { isIntactFrame } from '../bytes/verify-frame.ts';
export { ClusterIdentityShape } from './cluster-identity-schema.ts';
export { add48, low48, RecentFingerprints, watermarkHash } from './fingerprint.ts';
export { sealSecret, unsealSecret } from './sealed-secret.ts';
export { secretCheckText } from './secret-check.ts';
export {
  grantShape,
  ISSUERS_MAX,
  NamePrefix,
  PREFIX_CHARS_MAX,
  TokenEntryShape,
  TokenId,
  TokenName,
} from './token-schemas.ts';
