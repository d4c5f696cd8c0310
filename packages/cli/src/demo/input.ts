/**
 * The demo's input: lines of real log files. A record is the bytes of one line without its LF: a CR
 * stays, an empty line is a record, and so is a last line without LF.
 */
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { LIMITS, MendlogError } from '@mendlog/core';
import { decodedInput } from '@mendlog/node/decoded-input';
import { expandPath } from '../common/expand-path.ts';
import { ifAvailable, whyUnreadable } from '../common/file-errors.ts';
import type { Lines } from '../local-cluster/write-tracker.ts';

/** An input file and its lines. Its partition is named after the file, sanitised and made unique among the inputs. */
export interface InputFile extends Lines {
  readonly path: string;
}

const FILE_BYTES_MAX = 1024 ** 3;
const SYSTEM_FOLDERS = ['/var/log', '/var/log/apt'];
const FOUND_FILES_MIN = 4;
const FOUND_FILES_MAX = 8;
const FOUND_FILE_BYTES_MAX = 8 * 1024 * 1024;
const LF = 10;

/** Reads the given files, skipping empty ones. Throws BAD_REQUEST if one is unreadable or all are empty. */
export async function readInputs(paths: readonly string[]): Promise<InputFile[]> {
  const names = new Map<string, number>();
  const files = [];
  for (const path of paths) files.push({ path, lines: await readLines(expandPath(path)) });
  const filled = files.filter(({ lines }) => lines.length > 0);
  if (filled.length === 0) {
    const what = paths.length === 1 ? `the input file ${paths[0]} is` : 'all input files are';
    throw new MendlogError('BAD_REQUEST', `${what} empty`);
  }
  return filled.map(({ path, lines }) => {
    const name = basename(path)
      .replace(/[^A-Za-z0-9._-]/g, '_')
      .slice(0, LIMITS.partitionNameMax - 10);
    const seen = (names.get(name) ?? 0) + 1;
    names.set(name, seen);
    return { path, partition: seen === 1 ? name : `${name}-${seen}`, lines };
  });
}

/** Finds system logs, plus npm's if there are too few. Throws BAD_REQUEST if there are none. */
export async function findInputs(systemFolders: readonly string[] = SYSTEM_FOLDERS): Promise<InputFile[]> {
  const npmCache = process.env.npm_config_cache ?? join(homedir(), '.npm');
  const found: string[] = [];
  for (const folder of [...systemFolders, join(npmCache, '_logs')]) {
    if (found.length < FOUND_FILES_MIN) found.push(...(await logFilesIn(folder)).slice(0, FOUND_FILES_MAX));
  }
  if (found.length === 0) {
    throw new MendlogError('BAD_REQUEST', 'no log was found on this machine: specify one with --input FILE');
  }
  return await readInputs(found.slice(0, FOUND_FILES_MAX));
}

/** Returns the readable, non-empty log files within the size limit, largest first. */
async function logFilesIn(folder: string): Promise<string[]> {
  const sizes = new Map<string, number>();
  for (const name of ifAvailable(() => readdirSync(folder)) ?? []) {
    const path = join(folder, name);
    if (!/\.log$|^syslog$|^messages$/.test(name)) continue;
    try {
      const { size } = statSync(path);
      if (size > FOUND_FILE_BYTES_MAX || (await readLines(path)).length === 0) continue;
      sizes.set(path, size);
    } catch {
      // The user did not ask for this file, so skip it if it is unreadable or not a usable log.
    }
  }
  return [...sizes].sort(([, a], [, b]) => b - a).map(([path]) => path);
}

/** Reads the lines of a file. Throws BAD_REQUEST if it is unreadable, or if a line exceeds the record size limit. */
async function readLines(path: string): Promise<Uint8Array[]> {
  const lines = splitLines(await readInput(path));
  const tooLong = lines.find((line) => line.length > LIMITS.valueBytesMax);
  if (tooLong === undefined) return lines;
  throw new MendlogError(
    'BAD_REQUEST',
    `${path} has a line of ${tooLong.length} bytes, but the record size limit is ${LIMITS.valueBytesMax}`,
  );
}

async function readInput(path: string): Promise<Uint8Array> {
  try {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of decodedInput(createReadStream(path))) {
      bytes += chunk.length;
      if (bytes > FILE_BYTES_MAX) throw new Error('it is larger than 1 GiB, the limit of the demo');
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  } catch (cause) {
    throw new MendlogError('BAD_REQUEST', `cannot read the input file ${path}: ${whyUnreadable(cause)}`, {
      cause,
    });
  }
}

function splitLines(bytes: Uint8Array): Uint8Array[] {
  const lines: Uint8Array[] = [];
  let start = 0;
  for (let end = bytes.indexOf(LF); end !== -1; end = bytes.indexOf(LF, start)) {
    lines.push(bytes.subarray(start, end));
    start = end + 1;
  }
  if (start < bytes.length) lines.push(bytes.subarray(start));
  return lines;
}
