/** The demo's last step: what went wrong most often in the logs that it stored. */

import type { Client } from '@mendlog/client';
import type { MessagePrinter } from '../terminal/message-printer.ts';
import { safeText } from '../terminal/terminal-text.ts';

const PROBLEMS = '_level:>=warn | patterns 8 by (_level, _partition)';
const ANY = '* | patterns 8 by (_partition)';
const LINE_LENGTH_MAX = 120;

export async function showPatterns(
  client: Client,
  printer: MessagePrinter,
  signal: AbortSignal,
): Promise<void> {
  let { rows } = await client.query('*', PROBLEMS, { signal });
  if (rows.length > 0)
    printer.say(`9. the most frequent warnings and errors, from mendlog query '*' '${PROBLEMS}':`);
  else {
    ({ rows } = await client.query('*', ANY, { signal }));
    printer.say(`9. no warnings or errors; the most frequent messages, from mendlog query '*' '${ANY}':`);
  }
  for (const { count, _level = '', _partition, pattern = '' } of rows) {
    const line = safeText(
      `${String(count).padStart(8)}  ${String(_level).padEnd(5)}  ${_partition}: ${pattern}`,
    );
    printer.say(line.length > LINE_LENGTH_MAX ? `${line.slice(0, LINE_LENGTH_MAX - 1)}…` : line);
  }
}
