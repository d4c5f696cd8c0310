/**
 * Keeps each batch of lines in a file until the cluster has acknowledged it, so that it outlives the process.
 *
 *   v1.<partition><destination>[<tenant>].<first append key>.<host>-<process ID>-<random>[.released]
 *
 * A process may take over a file of its partition that has its destination or its tenant, so lines also outlive a token,
 * and a change of the addresses.
 * It takes over an abandoned file by renaming it, which only one process can do. The lines keep their append
 * keys, so the cluster stores them once even if the former owner has sent them, or is still alive.
 */
import fs from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { codeOf, MendlogError, messageOf } from '@mendlog/core';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { stateHome } from '../state-home.ts';
import { countRow, type Line, lineRows, readRows } from './spool-rows.ts';
import { hashOf, type Tenant } from './tenant.ts';

interface AdoptedFile {
  readonly id: string;
  readonly lines: Line[];
  /** The number of lines that are corrupt or missing. */
  readonly lost: number;
}

export interface SpoolOptions {
  readonly stateDir: string | undefined;
  readonly partition: string;
  /** The token's ID, or else the nodes: what is known of the tenant before the cluster has responded. */
  readonly destination: string;
  readonly warn: (message: string) => void;
}

/** How often an owner touches its files. */
export const RENEW_MS = 5000;
/** A file that was not touched for this long is abandoned. A process ID tells sooner, but not across containers. */
const LEASE_MS = 30_000;
/** How long the files of a destination stay once no process uses it. */
const UNUSED_DAYS_MAX = 30;
const EMPTY_FILE = { end: countRow(0).length, count: 0 };
const RELEASED = '.released';
const FILE_NAME = /^v1\.(\w{24})(\w{24})(\w*)\.(\w+)\.((\w+)-(\d+)-\w+)(\.released)?$/;

export class Spool {
  readonly directory: string;
  readonly #name: string;
  readonly #partition: string;
  readonly #destination: string;
  readonly #warn: (message: string) => void;
  readonly #host = hashOf(hostname());
  readonly #owner = `${this.#host}-${process.pid}-${systemRuntime.randomBytes(4).toHex()}`;
  /** The files that this process owns, by ID: the append key of the first line. `end` is the offset after the last. */
  readonly #files = new Map<string, { readonly end: number; readonly count: number }>();
  #tenant: Tenant | undefined;
  /** The tenant in the names of those files. Until the cluster responds, it is that of this token's earlier files. */
  #label = '';
  #lastFailure: unknown;
  #hasSeenOthers = false;
  /** The other destinations whose files have been reported. */
  readonly #reported = new Set<string>();

  /** Throws BAD_CONFIG if there is no private directory to write to. */
  constructor({ stateDir, partition, destination, warn }: SpoolOptions) {
    this.directory = chooseDirectory(stateDir);
    this.#name = partition;
    this.#partition = hashOf(partition);
    this.#destination = hashOf(destination);
    this.#warn = warn;
  }

  get hasTenant(): boolean {
    return this.#tenant !== undefined;
  }

  /** Whether there are files that may turn out to be this tenant's. */
  get awaitsTenant(): boolean {
    return !this.hasTenant && this.#hasSeenOthers;
  }

  /** Says to which cluster and prefix the lines go. */
  setTenant(tenant: Tenant): void {
    this.#tenant = tenant;
    this.#renameAll(tenant.label);
  }

  /** Adds lines to a file. If it throws, the next call overwrites what was written. */
  append(id: string, lines: readonly Line[]): void {
    const before = this.#files.get(id) ?? EMPTY_FILE;
    const [rows, count] = [lineRows(lines), before.count + lines.length];
    // A cleaner of temporary files may have removed the directory.
    makePrivate(this.directory);
    const file = fs.openSync(this.#pathOf(id), fs.constants.O_WRONLY | fs.constants.O_CREAT, 0o600);
    this.#files.set(id, before);
    try {
      writeAt(file, before.end, Buffer.concat([rows, countRow(count)]));
      writeAt(file, 0, countRow(count));
    } finally {
      fs.closeSync(file);
    }
    this.#files.set(id, { end: before.end + rows.length, count });
  }

  remove(id: string): void {
    if (this.#files.delete(id)) this.#try(() => fs.unlinkSync(this.#pathOf(id)));
  }

  /** Shows other processes that this one is alive. */
  renew(): void {
    for (const id of this.#files.keys()) this.#try(() => touch(this.#pathOf(id)));
  }

  /** Leaves the files to the next process. */
  release(): void {
    for (const id of this.#files.keys())
      this.#try(() => fs.renameSync(this.#pathOf(id), this.#pathOf(id) + RELEASED));
    this.#files.clear();
  }

  /** Takes over abandoned files, oldest first, for as long as `hasCapacity()`. */
  *adopt(hasCapacity: () => boolean): Generator<AdoptedFile> {
    const names = this.#try(() => fs.readdirSync(makePrivate(this.directory))) ?? [];
    for (const name of names.sort()) {
      const [, partition, destination = '', label = '', id, owner, host, pid, released] =
        FILE_NAME.exec(name) ?? [];
      if (id === undefined || owner === this.#owner || this.#files.has(id)) continue;
      const path = join(this.directory, name);
      const idleMs =
        systemRuntime.wallMs() - (this.#try(() => fs.statSync(path).mtimeMs) ?? Number.POSITIVE_INFINITY);
      const isAbandoned =
        released !== undefined || idleMs > LEASE_MS || (host === this.#host && !isRunning(Number(pid)));
      const isOwn = destination === this.#destination || this.#tenant?.owns(label || destination);
      if (partition !== this.#partition || !isOwn) {
        if (idleMs > UNUSED_DAYS_MAX * 86_400_000) this.#try(() => this.#expire(path));
        else if (partition === this.#partition && isAbandoned) this.#noteOther(destination);
        continue;
      }
      if (this.#label === '' && label !== '') this.#renameAll(label);
      const file = isAbandoned && hasCapacity() ? this.#try(() => this.#take(id, path)) : undefined;
      if (file !== undefined) yield file;
    }
  }

  #take(id: string, path: string): AdoptedFile {
    const { lines, lost, isEstimate } = readRows(fs.readFileSync(path, 'utf8'));
    touch(path);
    fs.renameSync(path, this.#pathOf(id));
    this.#files.set(id, EMPTY_FILE);
    if (lost > 0)
      this.#warn(`dropping lines: ${isEstimate ? 'about ' : ''}${lost} in ${path} are corrupt or incomplete`);
    return { id, lines, lost };
  }

  /** Reports lines that are not sent, because they may be another tenant's. */
  #noteOther(destination: string): void {
    this.#hasSeenOthers = true;
    if (!this.hasTenant || this.#reported.has(destination)) return;
    this.#reported.add(destination);
    const files = join(this.directory, `v1.${this.#partition}${destination}*`);
    this.#warn(
      `lines for ${this.#name} wait under another tenant or cluster; if they are yours, pipe cut -c43- ${files} into mendlog append ${this.#name} --format json, and delete those files`,
    );
  }

  #renameAll(label: string): void {
    for (const id of this.#files.keys())
      this.#try(() => fs.renameSync(this.#pathOf(id), this.#pathOf(id, label)));
    this.#label = label;
  }

  #expire(path: string): void {
    fs.unlinkSync(path);
    this.#warn(
      `deleted ${path}: no program has used its nodes, partition and token for ${UNUSED_DAYS_MAX} days`,
    );
  }

  #pathOf(id: string, label = this.#label): string {
    return join(this.directory, `v1.${this.#partition}${this.#destination}${label}.${id}.${this.#owner}`);
  }

  /** Runs a step whose failure loses no line. A file is missing if another process has taken it. */
  #try<Result>(step: () => Result): Result | undefined {
    try {
      return step();
    } catch (thrown) {
      const code = codeOf(thrown) ?? messageOf(thrown);
      if (code !== 'ENOENT' && code !== this.#lastFailure) this.#warn(messageOf(thrown));
      this.#lastFailure = code;
      return undefined;
    }
  }
}

function writeAt(file: number, position: number, bytes: Buffer): void {
  for (let at = 0; at < bytes.length;) at += fs.writeSync(file, bytes, at, bytes.length - at, position + at);
}

function chooseDirectory(stateDir: string | undefined): string {
  const failures: string[] = [];
  for (const parent of stateDir === undefined ? [stateHome, tmpdir] : [() => stateDir]) {
    try {
      const directory = makePrivate(resolve(parent(), `mendlog-pino-${process.geteuid?.() ?? 'user'}`));
      fs.accessSync(directory, fs.constants.W_OK);
      return directory;
    } catch (thrown) {
      failures.push(messageOf(thrown));
    }
  }
  throw new MendlogError(
    'BAD_CONFIG',
    `mendlog/pino cannot keep lines on disk (${failures.join('; ')}): set the option stateDir to a writable directory`,
  );
}

/** Creates a directory. Throws if it is another user's, or if anyone could have read or planted files in it. */
function makePrivate(directory: string): string {
  fs.mkdirSync(directory, { recursive: true, mode: 0o700 });
  const stats = fs.lstatSync(directory);
  // Windows has neither user IDs nor modes.
  const uid = process.geteuid?.();
  const isShared = uid !== undefined && (stats.uid !== uid || (stats.mode & 0o007) !== 0);
  if (isShared || !stats.isDirectory())
    throw new Error(`${directory} is not a private directory of this user`);
  // Kubernetes opens all that a volume holds to the pod's `fsGroup`, at each start.
  if (uid !== undefined && (stats.mode & 0o070) !== 0) fs.chmodSync(directory, 0o700);
  return directory;
}

function touch(path: string): void {
  const seconds = systemRuntime.wallMs() / 1000;
  fs.utimesSync(path, seconds, seconds);
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return codeOf(thrown) !== 'ESRCH';
  }
}
