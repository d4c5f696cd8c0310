/** The benchmarks measure the package that a checkout has built, as its users would run it. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

export const THIS_CHECKOUT = resolve(import.meta.dirname, '../../..');
export const NODE_PROCESS = resolve(import.meta.dirname, 'node-process.ts');
export const PACKAGE_ENTRY = 'dist/index.js';

export type Mendlog = typeof import('@mendlog/client') & typeof import('@mendlog/node');

export function importMendlog(checkout = THIS_CHECKOUT): Promise<Mendlog> {
  return import(pathToFileURL(resolve(checkout, PACKAGE_ENTRY)).href);
}

/** The checkouts to measure by their column headings: this one, and the one of `--beside` if any. */
export function checkoutsWith(beside: string | undefined): Map<string, string> {
  const checkouts = new Map([['this checkout', THIS_CHECKOUT]]);
  return beside === undefined ? checkouts : checkouts.set('the other', beside);
}
