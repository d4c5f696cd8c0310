/**
 * Counts the bytes on the TCP connections to a cluster's ports, in both directions, with `ss` of iproute2. The I/O
 * counters of a process would not do, because they include its reads of files.
 */
import { execFileSync } from 'node:child_process';
import { sum } from '../harness/statistics.ts';

/** A connection takes its counters with it when it closes, so they are sampled this often. */
const SAMPLE_MS = 250;

export class TcpTraffic implements Disposable {
  readonly #args: readonly string[];
  readonly #pids: readonly number[] | undefined;
  readonly #bytesByConnection = new Map<string, number>();
  readonly #bytesBefore: number;
  readonly #timer: NodeJS.Timeout;

  /** With `pids`, only the connections that these processes have opened count. */
  constructor(urls: readonly string[], pids?: readonly number[]) {
    const filter = urls.map((url) => `dport = :${new URL(url).port}`).join(' or ');
    this.#args = [pids === undefined ? '-tinOH' : '-tinOHp', filter];
    this.#pids = pids;
    this.#bytesBefore = this.#sample();
    this.#timer = setInterval(() => this.#sample(), SAMPLE_MS);
  }

  /** The bytes since this meter was created. */
  bytes(): number {
    return this.#sample() - this.#bytesBefore;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #sample(): number {
    for (const line of execFileSync('ss', this.#args, { encoding: 'utf8' }).split('\n')) {
      if (this.#pids?.some((pid) => line.includes(`pid=${pid},`)) === false) continue;
      const counters = Array.from(line.matchAll(/bytes_(?:acked|received):(\d+)/g), ([, bytes]) =>
        Number(bytes),
      );
      const [, , , local, remote] = line.split(/\s+/);
      if (counters.length > 0) this.#bytesByConnection.set(`${local} ${remote}`, sum(counters));
    }
    return sum(this.#bytesByConnection.values());
  }
}
