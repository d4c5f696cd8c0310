/** Runs test steps, printing ok or FAIL and a measurement for each. The first failure ends the test. */
import { toMendlogError } from '@mendlog/core';
import type { MessagePrinter } from '../terminal/message-printer.ts';

export class StepFailed extends Error {}

/** Throws StepFailed with the given message unless the condition holds. */
export function must(holds: boolean, wrong: string): void {
  if (!holds) throw new StepFailed(wrong);
}

export class Steps {
  passed = 0;
  readonly #printer: MessagePrinter;

  constructor(printer: MessagePrinter) {
    this.#printer = printer;
  }

  /** Runs a step. The action returns a description of what it measured. */
  async step(name: string, action: () => Promise<string>): Promise<void> {
    const startedMs = performance.now();
    const took = () => `${((performance.now() - startedMs) / 1000).toFixed(2)} s`;
    const number = this.passed + 1;
    try {
      const measured = await action();
      this.passed++;
      this.#printer.say(`ok    ${number}. ${name}: ${measured} (${took()})`);
    } catch (thrown) {
      const failure = thrown instanceof StepFailed ? thrown : toMendlogError(thrown);
      this.#printer.say(`FAIL  ${number}. ${name}: ${failure.message} (${took()})`);
      throw new StepFailed(`step ${number} failed: ${failure.message}`, { cause: thrown });
    }
  }
}
