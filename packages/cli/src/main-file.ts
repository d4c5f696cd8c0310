import { fileURLToPath } from 'node:url';

/**
 * The path of the `mendlog` entry point. This module must stay in the same directory as main.ts, which is also where
 * the bundler puts every chunk.
 */
export const MAIN: string = fileURLToPath(new URL('./main.ts', import.meta.url));
