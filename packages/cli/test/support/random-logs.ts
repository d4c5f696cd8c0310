// A directory of logs that changes at random, and a model of what each file holds.
import { appendFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Seeded } from '@mendlog/engine/conformance';

const LOGS = ['api', 'web'];
export const BANNER = 'the same banner '.repeat(300);

export class RandomLogs {
  /** The lines in each file. Apart from the banner, each is unique and starts with its log and generation. */
  readonly files = new Map<string, string[]>();
  readonly steps: string[] = [];
  readonly #directory: string;
  readonly #random: Seeded;
  /** Short files are recognized only in the usual rotations. */
  readonly #isShort: boolean;
  #count = 0;

  constructor(directory: string, random: Seeded) {
    this.#directory = directory;
    this.#random = random;
    this.#isShort = random.percent(30);
    for (const log of LOGS) this.#begin(log);
  }

  change(): void {
    const random = this.#random;
    const log = random.of(LOGS);
    const live = `${log}.log`;
    const others = [...this.files.keys()].filter((name) => name.startsWith(log) && name !== live);
    const n = ++this.#count;
    const usual = [`${live}.${n}`, `${live}-2026${1000 + n}`];
    const fresh = random.of(this.#isShort ? usual : [...usual, `${log}-${n}.log`, `${log}saved${n}.log`]);
    const changes: (() => unknown)[] = [
      () => this.#append(live),
      () => this.#append(live),
      () => this.#append(live),
      () => this.#isShort || this.#copy(live, fresh),
      () => this.#begin(log, () => this.#rename(live, fresh)),
      () => this.#begin(log, () => this.#copy(live, fresh)),
      () => this.#begin(log, () => this.#move(live, `${fresh}.gz`)),
      () => this.#begin(log, () => random.percent(50) && this.#remove(live)),
      () => symlinkSync(this.#at(live), this.#at(`link${n}.log`)),
    ];
    if (others.length > 0) {
      const old = random.of(others);
      const isGzip = old.endsWith('.gz');
      const [repacked, renamed] = isGzip ? [old.slice(0, -3), `${fresh}.gz`] : [`${old}.gz`, fresh];
      changes.push(
        () => this.#move(old, repacked),
        () => this.#move(old, repacked),
        () => this.#copy(old, repacked),
        () => this.#remove(old),
      );
      if (!this.#isShort)
        changes.push(
          () => this.#rename(old, renamed),
          () => this.#copy(old, renamed),
          () => this.#move(old, renamed),
        );
    }
    random.of(changes)();
  }

  /** Starts a generation, in the same inode if the log still exists. */
  #begin(log: string, rotate?: () => void): void {
    rotate?.();
    const hasBanner = !this.#isShort && this.#random.percent(50);
    const first = `${log} ${++this.#count} 0 ${hasBanner ? 'below' : 'x'.repeat(this.#isShort ? 1 : 1024)}`;
    this.steps.push(`begin ${log} ${this.#count}`);
    this.#write(`${log}.log`, hasBanner ? [BANNER, first] : [first]);
  }

  #append(name: string): void {
    const lines = this.files.get(name) ?? [];
    const line = `${lines.at(-1)?.split(' ', 2).join(' ')} ${this.#count}`;
    this.steps.push(`append ${line}`);
    this.files.set(name, [...lines, line]);
    appendFileSync(this.#at(name), `${line}\n`);
  }

  #write(name: string, lines: string[]): void {
    const text = `${lines.join('\n')}\n`;
    this.files.set(name, lines);
    writeFileSync(this.#at(name), name.endsWith('.gz') ? gzipSync(text) : text);
  }

  #copy(from: string, to: string): void {
    this.steps.push(`copy ${from} ${to}`);
    this.#write(to, this.files.get(from) ?? []);
  }

  #move(from: string, to: string): void {
    this.#copy(from, to);
    this.#remove(from);
  }

  #rename(from: string, to: string): void {
    this.steps.push(`rename ${from} ${to}`);
    this.files.set(to, this.files.get(from) ?? []).delete(from);
    renameSync(this.#at(from), this.#at(to));
  }

  #remove(name: string): void {
    this.steps.push(`remove ${name}`);
    this.files.delete(name);
    rmSync(this.#at(name));
  }

  #at(name: string): string {
    return join(this.#directory, name);
  }
}
