/** Formats that are both stored and sent between nodes. */

export { ClusterIdentityShape } from './cluster-identity-schema.ts';
export { fingerprintOf, low48, RecentFingerprints } from './fingerprint.ts';
export { sealSecret, secretCheckText, unsealSecret } from './hash-secret.ts';
export {
  grantShape,
  ISSUERS_MAX,
  NamePrefix,
  PREFIX_CHARS_MAX,
  TokenEntryShape,
  TokenId,
  TokenName,
} from './token-schemas.ts';
export { isIntactFrame } from './verify-frame.ts';
