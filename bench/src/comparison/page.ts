/** The parts of docs/comparison.md that come from a run. Each stands between `<!-- name -->` and `<!-- /name -->`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { THIS_CHECKOUT } from '../cluster/checkout.ts';
import { formatTable } from '../harness/table.ts';
import { plot } from './plot.ts';
import type { Results } from './results.ts';
import { summaryTable } from './tables.ts';

export function writePage(results: Results): void {
  if (!Array.isArray(results.rows)) throw new Error('--publish takes a result file that --json has written');
  const page = join(THIS_CHECKOUT, 'docs/comparison.md');
  writeFileSync(page, pageWith(readFileSync(page, 'utf8'), results));
  if (results.isConditional) return;
  for (const accessPath of ['client', 'http']) {
    const rows = results.rows.filter((row) => row.accessPath === accessPath);
    writeFileSync(join(THIS_CHECKOUT, `docs/comparison-${accessPath}.svg`), plot(rows));
  }
}

function pageWith(page: string, { command, date, machine, isConditional, systems, rows }: Results): string {
  const versions = formatTable(
    systems.map(({ name, version, partitions }) => ({
      labels: { system: name, version, 'partitions or streams': partitions },
      samples: 0,
      figures: {},
    })),
  );
  const run = `\`${command}\` on ${date}: ${machine}.`;
  const parts = isConditional
    ? { conditional: `${run}\n\n${summaryTable(rows)}` }
    : { run: `${run}\n\n${versions}`, tables: summaryTable(rows) };
  return Object.entries(parts).reduce((text, [name, part]) => {
    const [opens, closes] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
    const [from, to] = [text.indexOf(opens), text.indexOf(closes)];
    if (from < 0 || to < from) throw new Error(`the page lacks ${opens} and ${closes}`);
    return `${text.slice(0, from)}${opens}\n\n${part}\n\n${text.slice(to)}`;
  }, page);
}
