/** Writes a result of peers.ts into docs/comparison.md and its plots: `node bench/dist/peers-page.js FILE`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pageWith } from './peers/page.js';
import { plot } from './peers/plot.js';
import type { Results } from './peers/results.js';

const DOCS = join(import.meta.dirname, '../../docs');
const PAGE = join(DOCS, 'comparison.md');

const [file] = process.argv.slice(2);
if (file === undefined || file.startsWith('-')) {
  console.error('node bench/dist/peers-page.js FILE, the JSON of bench/dist/peers.js');
  process.exitCode = 2;
} else {
  const results: Results = JSON.parse(readFileSync(file, 'utf8'));
  writeFileSync(PAGE, pageWith(readFileSync(PAGE, 'utf8'), results));
  for (const door of ['client', 'http'])
    writeFileSync(
      join(DOCS, `comparison-${door}.svg`),
      plot(results.rows.filter((row) => row.door === door)),
    );
}
