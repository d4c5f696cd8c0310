/**
 * I3: the puts, gets and deletes of each key form a linearizable register.
 *
 * Linearizability is local (Herlihy and Wing, TOPLAS 1990): a history is linearizable if each object's
 * history is. So each key is checked separately (Horn and Kroening's P-compositionality, FORTE 2015).
 */
import type { History } from '../history/history.ts';
import type { Operation } from '../history/history-line.ts';
import { type CheckReport, describeOperation, ReportBuilder, type Violation } from './check-report.ts';
import { type Disorder, explainDisorder } from './explain-disorder.ts';
import { groupsOf, keyName } from './groups.ts';
import { orderRegister } from './register-order.ts';
import { intervalsOf } from './register-units.ts';

interface DisorderViolation extends Violation {
  /** A linearization of the longest linearizable prefix. */
  readonly prefix: readonly Operation[];
}

/** Checks that each key is linearizable, starting as absent. Reports at most one violation per key. */
export function checkLinearizable(history: History): CheckReport<DisorderViolation> {
  const builder = new ReportBuilder<DisorderViolation>('I3', 'linearizable registers');
  const keyed = history.operations.filter(({ op }) => op !== 'append');
  const failedValues = new Set(keyed.filter(({ outcome }) => outcome === 'fail').map(({ value }) => value));
  for (const operations of groupsOf(keyed, keyName)) {
    builder.checked += operations.length;
    const intervals = intervalsOf(operations);
    const [first] = operations;
    if (first === undefined || orderRegister(intervals).linearizable) continue;
    builder.found(() => {
      const disorder = explainDisorder(intervals);
      const { partition, key } = first;
      const message = messageOf(disorder, failedValues);
      return { partition, key, message, operations: disorder.core, prefix: disorder.prefix };
    });
  }
  return builder.report();
}

function messageOf({ broken, prefix, core }: Disorder, failedValues: ReadonlySet<string | null>): string {
  const [only] = core;
  if (only !== undefined && core.length === 1) {
    return failedValues.has(only.value)
      ? 'a get returned the value of a failed write'
      : 'a get returned a value that had not been written to the key';
  }
  const before = `the ${prefix.length} operations that had ended before this one can be ordered`;
  return `no order explains these ${core.length} operations; ${before}: ${describeOperation(broken)}`;
}
