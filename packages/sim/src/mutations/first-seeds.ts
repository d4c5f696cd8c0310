/**
 * The seed at which the search for each mutation begins, so that a rare bug is found quickly. main.ts in this directory
 * saves them in first-seeds.json.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { MUTATIONS } from './mutation-list.js';

const FILE = new URL('../../first-seeds.json', import.meta.url);
const seeds: Record<string, number> = JSON.parse(readFileSync(FILE, 'utf8'));

export function firstSeedOf(name: string): number {
  return seeds[name] ?? 1;
}

export function saveFirstSeed(name: string, seed: number): void {
  seeds[name] = seed;
  const names = MUTATIONS.map((mutation) => mutation.name);
  writeFileSync(FILE, `${JSON.stringify(seeds, names, 2)}\n`);
}
