/** The parts of docs/comparison.md that come from a run. Each stands between `<!-- name -->` and `<!-- /name -->`. */
import type { Results } from './results.js';
import { loadTables, table } from './tables.js';

export function pageWith(page: string, { command, date, machine, systems, rows }: Results): string {
  const versions = table(
    ['system', 'version', 'partitions or streams'],
    systems.map(({ name, version, partitions }) => [name, version, String(partitions)]),
  );
  const parts = {
    run: `\`${command}\` on ${date}: ${machine}.\n\n${versions}`,
    tables: loadTables(rows),
  };
  return Object.entries(parts).reduce((text, [name, part]) => {
    const [opens, closes] = [`<!-- ${name} -->`, `<!-- /${name} -->`];
    const [from, to] = [text.indexOf(opens), text.indexOf(closes)];
    if (from < 0 || to < from) throw new Error(`the page lacks ${opens} and ${closes}`);
    return `${text.slice(0, from)}${opens}\n\n${part}\n\n${text.slice(to)}`;
  }, page);
}
