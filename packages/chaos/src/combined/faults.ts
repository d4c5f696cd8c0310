/**
 * Injects the faults of a combined chaos run: kills, partial failures, full disks, restores and bit flips. Restores and
 * bit flips hit only one node, the victim, so every acknowledged record keeps an intact copy.
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { Seeded } from '@mendlog/engine/conformance';
import { flipBits } from './flip-bits.ts';
import type { PartialFailures } from './partial-failures.ts';
import type { Run } from './run.ts';
import type { ServedNode } from './served-node.ts';
import { fillDisk, freeDisk, hasMounts } from './small-disks.ts';

type Kind = 'kill' | 'kill-all' | 'full-disk' | 'restore' | 'flip' | 'partial';

interface FaultsOptions {
  readonly nodes: readonly ServedNode[];
  readonly victim: ServedNode;
  readonly seeded: Seeded;
  readonly partial: PartialFailures;
}

export class Faults {
  readonly #run: Run;
  readonly #options: FaultsOptions;
  readonly #snapshot: string;

  constructor(run: Run, options: FaultsOptions) {
    this.#run = run;
    this.#options = options;
    this.#snapshot = `${options.victim.disk}-snapshot`;
    rmSync(this.#snapshot, { recursive: true, force: true });
  }

  async round(): Promise<void> {
    const { seeded } = this.#options;
    const left: Kind[] = [
      'kill',
      'partial',
      seeded.of(['kill-all', 'restore', 'flip']),
      hasMounts ? 'full-disk' : 'kill',
    ];
    while (left.length > 0) await this.#inject(left.splice(seeded.below(left.length), 1)[0] as Kind);
  }

  flip(): Promise<void> {
    return this.#inject('flip');
  }

  async #inject(kind: Kind): Promise<void> {
    const { nodes, victim, seeded, partial } = this.#options;
    if (kind === 'partial') return await partial.round();
    const run = this.#run;
    const node = kind === 'restore' || kind === 'flip' ? victim : seeded.of(nodes);
    const lengthMs = seeded.between(500, 4000);
    await run.pause(seeded.between(500, 3000));
    run.say(kind === 'kill-all' ? kind : `${kind} ${node.id}`);
    run.count(kind);
    switch (kind) {
      case 'kill':
        await node.stop();
        await run.pause(lengthMs);
        return await node.start();
      case 'kill-all':
        await Promise.all(nodes.map((one) => one.stop()));
        return void (await Promise.all(nodes.map((one) => one.start())));
      case 'full-disk':
        await run.until('a full disk', () => fillDisk(node.disk));
        await run.pause(2 * lengthMs);
        return freeDisk(node.disk);
      case 'restore':
        await node.stop();
        node.wipe();
        if (!existsSync(this.#snapshot)) return await node.start();
        cpSync(this.#snapshot, node.dataDir, { recursive: true });
        return await node.start('--recover');
      case 'flip':
        await node.stop(seeded.percent(70) ? 'SIGTERM' : 'SIGKILL');
        if (!existsSync(this.#snapshot)) cpSync(node.dataDir, this.#snapshot, { recursive: true });
        // flipBits() gets its own random generator: how many numbers it draws depends on the files, which would
        // otherwise change the later faults of this seed.
        run.say(`  ${flipBits(node.dataDir, new Seeded(seeded.below(2 ** 32)))}`);
        return await node.start();
    }
  }
}
