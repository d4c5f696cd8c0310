import { createRequire } from 'node:module';

/**
 * Reads the many files of a CommonJS library synchronously, ahead of the import of a module that needs it. The
 * application then cannot use up the file descriptors halfway through.
 */
export function preloadLibrary(name: string): void {
  try {
    createRequire(import.meta.url)(/* turbopackIgnore: true */ name);
  } catch {
    // A bundle may contain the library. Otherwise the import reports the error.
  }
}
