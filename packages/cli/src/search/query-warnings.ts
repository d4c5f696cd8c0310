/** Prints the warnings of a query that is sent repeatedly, page by page or as an alert. */

import type { QueryResult } from '@mendlog/query';
import { warn } from '../terminal/standard-error.ts';

const UNTIMED_COUNT = /(?<=have their write time: )(\d+) of .*/;

/** Strips the record counts from a warning, so that warnings that differ only in those counts compare equal. */
export function kindOf(warning: string): string {
  return warning.replace(UNTIMED_COUNT, '');
}

/**
 * Prints the warnings of a paged query. Each page warns about its own records without an event time, so only the first
 * such warning is printed, and the total at the end.
 */
export class PageWarnings {
  #pages = 0;
  #untimed = 0;

  add({ warnings = [] }: Pick<QueryResult, 'warnings'>): void {
    this.#pages++;
    for (const warning of warnings) {
      const count = Number(UNTIMED_COUNT.exec(warning)?.[1] ?? 0);
      if (count === 0 || this.#untimed === 0) warn(warning);
      this.#untimed += count;
    }
  }

  end(): void {
    if (this.#pages > 1 && this.#untimed > 0)
      warn(`records with their write time on all pages: ${this.#untimed}`);
  }
}
