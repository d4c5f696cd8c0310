/**
 * Where records come from: a client write or hint ('write'), read repair ('repair'), or an anti-entropy
 * session, with the purge watermark that the peer had when it read them.
 */
export type RecordSource = 'write' | 'repair' | { readonly purgedTo: number };
