// A DNS server whose answers can be outdated, as those of a cache are. It stands in for CoreDNS.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Enclosure } from './enclosure.ts';

const POLL_MS = 500;

export class LaggingDns implements AsyncDisposable {
  /** How old the answers are. */
  lagMs = 0;
  readonly #following: Promise<void>;
  #isClosed = false;

  /** Listens on `address` and on loopback. `lookUp` returns the current lines of a hosts file. */
  constructor(enclosure: Enclosure, address: string, lookUp: () => Promise<string[]>) {
    const hosts = enclosure.write('hosts', '');
    enclosure.serve(
      'dnsmasq',
      `--keep-in-foreground --log-facility=- --user=root --no-resolv --no-hosts --local=/#/ --addn-hosts=${hosts}`,
      `--bind-interfaces --listen-address=127.0.0.1,${address} --pid-file=/run/dnsmasq.pid`,
    );
    this.#following = this.#follow(enclosure, lookUp);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await this.#following;
  }

  async #follow(enclosure: Enclosure, lookUp: () => Promise<string[]>): Promise<void> {
    await enclosure.until('test -s /run/dnsmasq.pid');
    let pending: { text: string; atMs: number }[] = [];
    let served = '';
    for (; !this.#isClosed; await sleep(POLL_MS)) {
      pending.push({ text: (await lookUp()).sort().join('\n'), atMs: performance.now() });
      const dueMs = performance.now() - this.lagMs;
      const text = pending.findLast(({ atMs }) => atMs <= dueMs)?.text ?? served;
      pending = pending.filter(({ atMs }) => atMs > dueMs);
      if (text === served) continue;
      served = text;
      enclosure.write('hosts', `${text}\n`);
      await enclosure.run('kill -HUP $(</run/dnsmasq.pid)');
    }
  }
}
