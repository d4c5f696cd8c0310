import { fileURLToPath } from 'node:url';

/** The `mendlog` program. This file stays beside it, as every chunk of the bundled command does. */
export const MAIN: string = fileURLToPath(new URL('./main.js', import.meta.url));
