/** Column blocks, whose format crates/merkle/search/src/columns.rs describes. Record hashes are not stored. */
import { crc32 } from 'node:zlib';
import { itemAt, MendlogError } from '@mendlog/core';
import { loadMatcher } from '@mendlog/merkle';
import { type BlockEncoding, UNREADABLE } from './block-encoding.js';

const matcher = loadMatcher();

export const COLUMN_ENCODING: BlockEncoding = {
  version: 3,
  decode(encoded, { records, frameBytes }) {
    const all = matcher.decodeColumns(encoded);
    if (all?.ends.length !== records || all.bytes.length !== frameBytes)
      throw new MendlogError('MALFORMED', 'a column block has an invalid format');
    return { all, frame: (place) => itemAt(all, place) };
  },
  open({ read }, { bytes, checksum }) {
    const encoded = read(0, bytes);
    if (encoded.length !== bytes || crc32(encoded) !== checksum) return UNREADABLE;
    return { frame: (place) => matcher.decodeColumns(encoded, place)?.bytes };
  },
};
