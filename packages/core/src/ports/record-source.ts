/**
 * Where records come from: a client's write or a hint, a read that brings a replica what it lacks, or a session
 * with a replica whose purge watermark was this one when it read them.
 */
export type RecordSource = 'write' | 'repair' | { readonly purgedTo: number };
