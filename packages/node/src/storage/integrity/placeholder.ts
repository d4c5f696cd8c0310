/**
 * A placeholder stands for a record of which no replica has an intact copy. It has the record's version, key and tag, and
 * no value, so it never matches its tag: reads of it fail instead of saying "absent", digests agree, and an intact copy
 * that turns up replaces it.
 */
export interface Placeholder {
  readonly frame: Uint8Array;
  readonly tag: Uint8Array;
}
