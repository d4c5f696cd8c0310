/** The scopes (key prefixes) of the metadata table, and the documents that replication keeps in it. */

import type { CorruptVersions } from '@mendlog/core';
import type { CatalogSlot } from '@mendlog/core/cluster';
import type { Job, VoteNote } from '@mendlog/core/repair';
import { objectFormat, TEXT_KEYS } from '../tables/row-format.ts';
import { Rows } from '../tables/rows.ts';
import { TABLES } from '../tables/schema.ts';
import type { Tables } from '../tables/tables.ts';

export const METADATA_SCOPES = {
  store: 0,
  partitions: 1,
  retried: 2,
  hints: 3,
  jobs: 4,
  catalog: 5,
  votes: 6,
  corrupt: 7,
  notes: 8,
  history: 9,
} as const;

export function namedRows<Value>(tables: Tables, scope: keyof typeof METADATA_SCOPES): Rows<string, Value> {
  const format = { table: TABLES.metadata, keys: TEXT_KEYS, values: objectFormat<Value>() };
  return new Rows(tables, format, METADATA_SCOPES[scope]);
}

/** Converts any text to a row key: its UTF-8 bytes, as one character per byte. */
export function rowName(text: string): string {
  return Buffer.from(text).toString('latin1');
}

export interface Documents {
  readonly jobs: Rows<string, Job>;
  readonly catalog: Rows<string, CatalogSlot>;
  readonly votes: Rows<string, VoteNote>;
  /** Records that were found to be corrupt. Their blocks are verified again when the store opens. */
  readonly corrupt: Rows<string, readonly CorruptVersions[]>;
  /** The node's layout and membership. */
  readonly notes: Rows<string, unknown>;
  /** The store's runs (one for each time it was opened), and the last seen change positions of its peers. */
  readonly history: Rows<string, unknown>;
}

export function openDocuments(tables: Tables): Documents {
  return {
    jobs: namedRows(tables, 'jobs'),
    catalog: namedRows(tables, 'catalog'),
    votes: namedRows(tables, 'votes'),
    corrupt: namedRows(tables, 'corrupt'),
    notes: namedRows(tables, 'notes'),
    history: namedRows(tables, 'history'),
  };
}

export function allValues<Value>(rows: Rows<string, Value>): Value[] {
  return Array.from(rows.entries(''), ([, value]) => value);
}
