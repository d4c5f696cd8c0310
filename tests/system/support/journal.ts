// Reads the journal from write-journal.c and reconstructs a possible disk state after a power cut.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const HEAD_BYTES = 16;
const SECTOR_BYTES = 512;

const KINDS = ['write', 'truncate', 'flush', 'make'] as const;

interface Operation {
  readonly kind: (typeof KINDS)[number];
  readonly isDurable: boolean;
  readonly path: string;
  /** Offset of a write, length of a truncate, where a flush began in the journal. */
  readonly number: number;
  readonly data: Buffer;
  /** Offset of this operation in the journal. */
  readonly at: number;
}

export function readJournal(path: string): Operation[] {
  const bytes = readFileSync(path);
  const operations: Operation[] = [];
  for (let at = 0; at + HEAD_BYTES <= bytes.length;) {
    const pathBytes = bytes.readUInt16LE(at + 2);
    const dataBytes = bytes.readUInt32LE(at + 4);
    const dataAt = at + HEAD_BYTES + pathBytes;
    operations.push({
      kind: KINDS[bytes.readUInt8(at) - 1] ?? 'write',
      isDurable: bytes.readUInt8(at + 1) === 1,
      path: bytes.toString('utf8', at + HEAD_BYTES, dataAt),
      number: Number(bytes.readBigUInt64LE(at + 8)),
      data: bytes.subarray(dataAt, dataAt + dataBytes),
      at,
    });
    at = dataAt + dataBytes;
  }
  return operations;
}

/**
 * Writes a possible state of the files after a power cut that follows the first `count` operations. A file
 * keeps everything written before the start of a completed flush. Each later write is kept, lost or torn at a
 * sector. A new entry survives if its directory was flushed since and all its ancestors survive; otherwise it
 * may be lost with everything below it. `draw` returns a number from 0 up to its argument.
 */
export function afterPowerCut(
  operations: readonly Operation[],
  count: number,
  { folder, draw }: { folder: string; draw: (below: number) => number },
): void {
  const before = operations.slice(0, count);
  const flushedTo = new Map<string, number>();
  for (const { kind, path, number } of before) if (kind === 'flush') flushedTo.set(path, number);
  const lost = before.filter(
    ({ kind, path, at }) => kind === 'make' && at >= (flushedTo.get(folderOf(path)) ?? 0) && draw(2) === 0,
  );
  const isLost = (path: string) =>
    lost.some((gone) => path === gone.path || path.startsWith(`${gone.path}/`));
  const files = new Map<string, Buffer>();
  const last = before.at(-1);
  for (const { kind, isDurable, path, number, data, at } of before) {
    if (kind === 'flush' || kind === 'make') continue;
    // The last write may not have returned.
    const isKept = (isDurable && at !== last?.at) || at < (flushedTo.get(path) ?? 0);
    const file = files.get(path) ?? Buffer.alloc(0);
    if (kind === 'truncate') {
      files.set(path, resized(file, number));
      continue;
    }
    const share = isKept ? 2 : draw(3);
    const sectors = Math.floor(data.length / SECTOR_BYTES);
    const length = [0, SECTOR_BYTES * draw(sectors + 1), data.length][share] ?? data.length;
    if (length === 0) continue;
    const room = file.length >= number + length ? file : resized(file, number + length);
    data.copy(room, number, 0, length);
    files.set(path, room);
  }
  for (const [path, bytes] of files) {
    if (isLost(path)) continue;
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
}

/** Returns the parent directory; '' is the watched directory. */
function folderOf(path: string): string {
  return path.includes('/') ? dirname(path) : '';
}

function resized(file: Buffer, length: number): Buffer {
  const other = Buffer.alloc(length);
  file.copy(other);
  return other;
}
