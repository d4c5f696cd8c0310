/**
 * Orders the steps that change the catalog. Those that arrive while a group runs form the next group, and run
 * together, so that they share their flushes. A step depends on the result of the last one for the same partition, so
 * two of those are never in one group.
 */

import { InFlight } from '../../common/in-flight.ts';

interface Group {
  readonly partitions: Set<string>;
  /** Resolves when the earlier groups have ended. */
  readonly isDue: Promise<void>;
}

export class GroupedSteps {
  readonly #inFlight = new InFlight();
  #open: Group | undefined;

  /** Runs a step that changes only the slots of these partitions. */
  run<Result>(partitions: readonly string[], step: () => Promise<Result>): Promise<Result> {
    // @mutation dependent-steps-grouped
    if (partitions.some((partition) => this.#open?.partitions.has(partition))) this.#open = undefined;
    this.#open ??= this.#nextGroup();
    for (const partition of partitions) this.#open.partitions.add(partition);
    return this.#inFlight.track(this.#open.isDue.then(step));
  }

  /** Runs a step that concerns every partition, after all earlier steps and before all later ones. */
  runAlone<Result>(step: () => Promise<Result>): Promise<Result> {
    this.#open = undefined;
    return this.#inFlight.track(this.#inFlight.settled().then(step));
  }

  #nextGroup(): Group {
    const isDue = this.#inFlight.settled().then(() => {
      if (this.#open?.isDue === isDue) this.#open = undefined;
    });
    return { partitions: new Set(), isDue };
  }
}
