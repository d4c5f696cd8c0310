// Random faults in a stopped node's data directory, aimed at bytes that are in use.

import {
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Seeded } from '@mendlog/engine/conformance';
import {
  encodeCommit,
  saltInTitle,
  scanJournal,
} from '../../packages/storage/src/engine/journal/journal-format.ts';
import { JOURNAL_FILES } from '../../packages/storage/src/engine/journal/recover-journal.ts';
import { JOURNAL_PAGE_BYTES } from '../../packages/storage/src/engine/ports/checkpoint-and-block-sizes.ts';
import { TABLE_NAMES } from '../../packages/storage/src/engine/tables/schema.ts';
import { makeLmdbFileSafe } from '../../packages/storage/src/lmdb/validate-file.ts';

const FAULTS = ['bit', 'truncate', 'zero', 'remove', 'older'] as const;
const RECORD_FILES = ['log/data.mdb', 'log/journal-N', 'log/N.segment'];

export interface Damage {
  readonly fault: (typeof FAULTS)[number] | 'row' | 'page';
  /** A file name in which N stands for any number. */
  readonly file: string;
}

const kindOf = (name: string) => name.replace(/\d+/, 'N');

function namesIn(dataDir: string): string[] {
  return readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(dataDir, name)).isFile() && statSync(join(dataDir, name)).size > 0)
    .sort();
}

/** Any kind of file in the directory, but mostly one that holds records. */
export function chooseDamage(dataDir: string, random: Seeded): Damage {
  const file = random.of(random.percent(75) ? RECORD_FILES : [...new Set(namesIn(dataDir).map(kindOf))]);
  const isInTable = file === 'log/data.mdb' && random.percent(45);
  return { file, fault: isInTable ? random.of(['row', 'row', 'row', 'page']) : random.of(FAULTS) };
}

/** The intact commits of a journal, and whether its files are complete. */
export function journalOf(
  dataDir: string,
  salt = saltInTitle(readFileSync(join(dataDir, 'log/journal-0'))) ?? 0,
) {
  const layout = { salt, pageBytes: JOURNAL_PAGE_BYTES };
  const scans = JOURNAL_FILES.map((name) => join(dataDir, 'log', name)).map((path) => ({
    path,
    ...scanJournal(existsSync(path) ? readFileSync(path) : Buffer.alloc(0), 0, layout),
  }));
  const commits = scans.flatMap(({ path, commits: own }) => own.map((commit) => ({ path, ...commit })));
  return {
    layout,
    commits: commits.sort((a, b) => a.sequence - b.sequence),
    isWhole: scans.every((scan) => scan.isWhole),
  };
}

/** Adds what a power cut leaves of the writes in flight: a torn commit, and a part of a segment file. */
export function cutPower(dataDir: string, random: Seeded): void {
  const { commits, layout } = journalOf(dataDir);
  const { path, sequence, end } = commits.at(-1) as (typeof commits)[number];
  const bytes = readFileSync(path);
  const torn = Buffer.concat(encodeCommit(sequence + 1, [Buffer.alloc(3000, 7)], layout)).subarray(0, 512);
  // The journal grows before it is written.
  const grown = Buffer.concat([bytes], Math.max(bytes.length, end + 2 * layout.pageBytes));
  torn.copy(grown, end);
  writeFileSync(path, grown);
  writeFileSync(join(dataDir, 'log/0000000099.segment'), Buffer.alloc(random.below(5000), 7));
}

/** Returns what it has done. `olderDir` is an earlier copy of the directory. */
export function inflict(
  { fault, file }: Damage,
  { dataDir, olderDir }: Record<'dataDir' | 'olderDir', string>,
  random: Seeded,
): string {
  const names = namesIn(dataDir).filter((name) => kindOf(name) === file);
  if (names.length === 0) return `no ${file}`;
  const name = random.weighted(names.map((one) => [one, statSync(join(dataDir, one)).size] as const));
  const [path, kind] = [join(dataDir, name), `${fault} ${name}`];
  if (fault === 'older') {
    // A segment file never changes, so another one takes its place.
    const older = namesIn(olderDir).find((one) =>
      file.endsWith('.segment') ? kindOf(one) === file : one === name,
    );
    if (older === undefined) rmSync(path);
    else copyFileSync(join(olderDir, older), path);
    return kind;
  }
  const bytes = readFileSync(path);
  const mask = 1 << random.below(8);
  const flip = (places: number[], what = '') => {
    for (const at of places) bytes[at] = (bytes[at] ?? 0) ^ mask;
    writeFileSync(path, bytes);
    return `${kind}${what}: mask ${mask} at ${places}`;
  };
  if (fault === 'remove') {
    rmSync(path);
    return kind;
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
  if (fault === 'zero') {
    const sector = at - (at % 512);
    const [from, to] = random.of([
      [0, bytes.length],
      [sector, bytes.length],
      [sector, sector + 512],
      [sector, sector + 8192],
    ] as const);
    writeFileSync(path, bytes.fill(0, from, Math.min(to, bytes.length)));
    return `${kind}: from ${from} to ${to}`;
  }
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
