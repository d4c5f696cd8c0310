/** What the disk of a store refuses: told when it begins, when it becomes something else and when it is over, not for each write. */

import type { MendlogError } from '@mendlog/core';
import type { Timer } from '@mendlog/transport/runtime';
import { systemRuntime } from '@mendlog/transport/system-runtime';
import { DISK_TROUBLES, type DiskTrouble } from '../../common/disk-trouble.js';

/** Between two looks whether it is over. */
const LOOK_MS = 1000;

interface Refusal {
  readonly trouble: DiskTrouble;
  readonly isOver: () => boolean;
}

export class DiskWatch {
  readonly #tell: (trouble: DiskTrouble | undefined) => void;
  /** By folder. */
  readonly #refusals = new Map<string, Refusal>();
  #told: DiskTrouble | undefined;
  #timer: Timer | undefined;

  constructor(tell: (trouble: DiskTrouble | undefined) => void = () => {}) {
    this.#tell = tell;
  }

  /** Undefined while all that was refused would be taken now. */
  get trouble(): DiskTrouble | undefined {
    this.#look();
    return this.#told;
  }

  /** A write in this folder was refused with such an error; `isOver` says whether the next one would be. */
  refused(folder: string, error: MendlogError, isOver: () => boolean): void {
    this.#refusals.set(folder, { trouble: troubleOf(error), isOver });
    this.#timer ??= systemRuntime.setInterval(() => this.#look(), LOOK_MS).unref();
    this.#change();
  }

  close(): void {
    systemRuntime.clearInterval(this.#timer);
  }

  #look(): void {
    for (const [folder, { isOver }] of this.#refusals) if (isOver()) this.#refusals.delete(folder);
    this.#change();
  }

  #change(): void {
    const troubles = [...this.#refusals.values()].map(({ trouble }) => trouble);
    if (troubles.length === 0) {
      systemRuntime.clearInterval(this.#timer);
      this.#timer = undefined;
    }
    const gravest = DISK_TROUBLES.find((trouble) => troubles.includes(trouble));
    if (gravest === this.#told) return;
    this.#told = gravest;
    this.#tell(gravest);
  }
}

function troubleOf({ code, details }: MendlogError): DiskTrouble {
  if (code !== 'DISK_FULL') return 'failing';
  return details.reason === 'quota' ? 'quota' : 'full';
}
