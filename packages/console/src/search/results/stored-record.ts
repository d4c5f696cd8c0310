/** Reads the record behind a row, whose `_raw` is only its text. */
import type { QueryRow } from '@mendlog/query';
import { api } from '../../api.ts';
import type { Entry } from '../../records/list.ts';
import type { Scope } from '../address.ts';

export const keyOf = ({ _partition, _version }: QueryRow) => `${_partition} ${_version}`;

export function storedRecord({ _partition, _version }: QueryRow, { consistency }: Scope): Promise<Entry> {
  return api.records.read.query({ partitionId: String(_partition), id: String(_version), consistency });
}
