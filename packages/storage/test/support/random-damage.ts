// One random fault in a stopped node's data directory, aimed at bytes that are in use.

import { readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Seeded } from '@mendlog/core/conformance';
import { TABLE_NAMES } from '../../src/engine/tables/schema.js';
import { makeLmdbFileSafe } from '../../src/lmdb/validate-file.js';
import { filesOf } from './files-of.js';

/** Returns what it has done; the part before the colon is the kind of fault. */
export function damageAtRandom(dataDir: string, random: Seeded): string {
  const files = filesOf(dataDir)
    .map(([path]) => path)
    .filter((path) => statSync(path).size > 0);
  const databases = files.filter((path) => path.endsWith('data.mdb'));
  const fault = random.weighted([
    ['row', 6],
    ['page', 2],
    ['bit', 2],
    ['truncate', 1],
    ['remove', 1],
  ] as const);
  const segments = files.filter((path) => path.endsWith('.segment'));
  const others = segments.length > 0 && random.percent(30) ? segments : files;
  const path = random.of(fault === 'row' || fault === 'page' ? databases : others);
  const kind = `${fault} ${path.slice(dataDir.length + 1).replace(/\d{10}/, 'N')}`;
  const bytes = readFileSync(path);
  const mask = 1 << random.below(8);
  const flip = (places: number[], what = '') => {
    for (const at of places) bytes[at] = (bytes[at] ?? 0) ^ mask;
    writeFileSync(path, bytes);
    return `${kind}${what}: mask ${mask} at ${places}`;
  };
  if (fault === 'remove') {
    rmSync(path);
    return `${kind}:`;
  }
  if (fault === 'row') {
    const [table, rows] = random.of([...liveRows(path)]);
    const { key, value } = random.of(rows);
    // A large value has pages of its own.
    const isInline = bytes.includes(Buffer.concat([key, value]));
    const row = isInline ? Buffer.concat([key, value]) : value;
    const offset = random.below(isInline && random.percent(25) ? key.length : row.length);
    const places: number[] = [];
    for (let at = bytes.indexOf(row); at >= 0; at = bytes.indexOf(row, at + 1)) places.push(at + offset);
    // Among them are stale copies of the page, and the row's mirror.
    return flip(random.percent(70) ? places : [random.of(places)], ` ${table}`);
  }
  let at = random.below(bytes.length);
  for (let tries = 0; bytes[at] === 0 && tries < 100_000; tries++) at = random.below(bytes.length);
  if (fault === 'bit') return flip([at]);
  if (fault === 'page')
    return flip([
      random.percent(40) ? 4096 * random.below(2) + random.below(176) : at - (at % 4096) + random.below(40),
    ]);
  const length = random.percent(20) ? 0 : at;
  truncateSync(path, length);
  return `${kind}: to ${length}`;
}

function liveRows(path: string) {
  const rows = new Map<string, { key: Buffer; value: Buffer }[]>();
  const collect = (table: string) => (key: Buffer, value: Buffer) => {
    rows.set(table, [...(rows.get(table) ?? []), { key, value }]);
    return true;
  };
  const tables = [...TABLE_NAMES, 'probe'];
  makeLmdbFileSafe(
    dirname(path),
    new Map(tables.map((table) => [table, { isIntact: collect(table.replace(' copy', '')) }])),
  );
  return rows;
}
