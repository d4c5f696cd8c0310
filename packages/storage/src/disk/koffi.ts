/** Loads koffi, which calls C functions. Turbopack cannot bundle its addon, so it must not see an import. */
import { createRequire } from 'node:module';
import type Koffi from 'koffi';

const require = createRequire(import.meta.url);

export const koffi: typeof Koffi = require(/* turbopackIgnore: true */ 'koffi');
