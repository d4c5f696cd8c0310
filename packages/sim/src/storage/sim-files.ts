/** Files with a page cache. A power cut keeps any subset of the unflushed sectors, names and deletions. */

import { MendlogError } from '@mendlog/core';
import type { Files } from '@mendlog/storage/engine';
import type { Random } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { type DriveAccess, type DriveCondition, driveFailure } from './sim-drive.ts';

/** A file's cached (`visible`) and flushed (`durable`) contents. It is immutable, so that snapshots can share it. */
interface SimFile {
  readonly visible: Buffer;
  readonly durable: Buffer;
  readonly isNameDurable: boolean;
}

const SECTOR_BYTES = 64;
const EMPTY = Buffer.alloc(0);
const NEW_FILE: SimFile = { visible: EMPTY, durable: EMPTY, isNameDurable: false };

export class SimFiles {
  capacityBytes = 2 ** 30;
  /** The disk space that a shrink's copy of the database occupies. */
  takenBytes = 0;
  /** The names of the files whose reads temporarily return nothing. */
  readonly unreadable = new Set<string>();
  readonly #files: Map<string, SimFile>;
  readonly #deleted = new Map<string, SimFile>();

  constructor(source?: SimFiles) {
    this.#files = new Map(source === undefined ? [] : source.#files);
  }

  names(part = ''): string[] {
    return [...this.#files.keys()].filter((name) => name.includes(part));
  }

  bytes(part = ''): number {
    return this.names(part).reduce((sum, name) => sum + this.#file(name).visible.length, 0);
  }

  hasUnflushed(part: string): boolean {
    return this.names(part).some((name) => !this.#file(name).visible.equals(this.#file(name).durable));
  }

  /** Every version of every file that a power cut could leave. */
  allContents(): [name: string, bytes: Buffer][] {
    return [...this.#files, ...this.#deleted].flatMap(([name, { visible, durable }]) =>
      (visible.equals(durable) ? [visible] : [visible, durable]).map((bytes): [string, Buffer] => [
        name,
        bytes,
      ]),
    );
  }

  freeBytes({ isFull }: DriveCondition): number {
    return isFull ? 0 : Math.max(0, this.capacityBytes - this.takenBytes - this.bytes());
  }

  /** Changes a file without the store's knowledge. If `change` returns undefined, the file is deleted. */
  damage(name: string, change: (bytes: Buffer) => Buffer | undefined): void {
    const visible = change(this.#file(name).visible);
    if (visible === undefined) this.#files.delete(name);
    else this.#files.set(name, { ...this.#file(name), visible, durable: visible });
  }

  cutPower(world: World): void {
    const random = world.randomOf('drive');
    for (const [name, file] of this.#deleted)
      if (!this.#files.has(name) && random.chance(0.5)) this.#files.set(name, file);
    this.#deleted.clear();
    for (const [name, { visible, durable, isNameDurable }] of this.#files) {
      const kept = visible.equals(durable) ? visible : torn(durable, visible, random);
      if (!isNameDurable && random.chance(0.5)) this.#files.delete(name);
      else this.#files.set(name, { visible: kept, durable: kept, isNameDurable: true });
    }
  }

  port({ world, condition, delay, fails }: DriveAccess): Files {
    const freeBytes = (): number => this.freeBytes(condition);
    const cache = (name: string, offset: number, bytes: Uint8Array): void => {
      const file = this.#file(name);
      const fitting = bytes.subarray(0, Math.max(0, file.visible.length + freeBytes() - offset));
      const [visible, hasFailed] = [patched(file.visible, offset, fitting), fails()];
      this.#files.set(name, {
        ...file,
        visible: hasFailed ? torn(file.visible, visible, world.randomOf('drive')) : visible,
      });
      if (hasFailed) throw driveFailure();
      if (fitting.length < bytes.length)
        throw new MendlogError('DISK_FULL', 'the disk is full: nothing was written');
    };
    const write: Files['write'] = async (name, offset, chunks) => {
      const bytes = Buffer.concat(chunks);
      await delay();
      cache(name, offset, bytes);
      await delay();
      const file = this.#files.get(name);
      // Damage may have truncated the file in the meantime.
      if (file !== undefined)
        this.#files.set(name, {
          ...file,
          durable: patched(file.durable, offset, bytes).subarray(0, file.visible.length),
        });
    };
    return {
      freeBytes,
      write,
      list: () => new Map(Array.from(this.#files, ([name, { visible }]) => [name, visible.length])),
      read: (name, offset, length) =>
        this.unreadable.has(name)
          ? EMPTY
          : Buffer.from(this.#file(name).visible.subarray(offset, offset + length)),
      create: async (name, chunks) => {
        await delay();
        world.count('file created');
        this.#files.set(name, NEW_FILE);
        await write(name, 0, chunks);
      },
      flushNames: async () => {
        await delay();
        if (fails()) throw driveFailure();
        this.#flushNames();
      },
      writeSync: (name, offset, bytes) => {
        cache(name, offset, bytes);
        this.#files.set(name, { ...this.#file(name), durable: this.#file(name).visible });
        this.#flushNames();
      },
      truncate: async (name, bytes) => {
        await delay();
        if (fails()) throw driveFailure();
        const file = this.#file(name);
        this.#files.set(name, {
          ...file,
          visible: file.visible.subarray(0, bytes),
          durable: file.durable.subarray(0, bytes),
        });
        world.count('journal shrunk');
      },
      remove: async (name) => {
        await delay();
        if (fails()) throw driveFailure();
        if (this.#file(name).isNameDurable) this.#deleted.set(name, this.#file(name));
        if (this.#files.delete(name)) world.count('file deleted');
      },
      close: () => {},
    };
  }

  #file(name: string): SimFile {
    return this.#files.get(name) ?? NEW_FILE;
  }

  #flushNames(): void {
    this.#deleted.clear();
    for (const [name, file] of this.#files)
      if (!file.isNameDurable) this.#files.set(name, { ...file, isNameDurable: true });
  }
}

function patched(file: Buffer, offset: number, bytes: Uint8Array): Buffer {
  const copy = Buffer.concat([file], Math.max(file.length, offset + bytes.length));
  copy.set(bytes, offset);
  return copy;
}

function torn(before: Buffer, after: Buffer, random: Random): Buffer {
  const share = random.of([0, 0.5, 0.9, 1]);
  const mixed = Buffer.concat(
    [before],
    random.chance(share) ? after.length : random.between(before.length, after.length),
  );
  for (let at = 0; at < mixed.length; at += SECTOR_BYTES)
    if (random.chance(share)) after.copy(mixed, at, at, at + SECTOR_BYTES);
  return mixed;
}
