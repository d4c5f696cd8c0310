/** Loads the client library of a target. They are optional peer dependencies. */
import { codeOf, MendlogError, messageOf } from '@mendlog/core';

/**
 * Imports an optional package. `range` is its version range in package.json, which the error suggests installing.
 * Rejects with BAD_CONFIG if the package is not installed.
 */
export async function optionalPackage<Module>(name: string, range: string): Promise<Module> {
  try {
    return await import(name);
  } catch (cause) {
    if (codeOf(cause) !== 'ERR_MODULE_NOT_FOUND' || !messageOf(cause).includes(name)) throw cause;
    throw new MendlogError('BAD_CONFIG', `${name} is not installed; run: npm install ${name}@${range}`, {
      cause,
    });
  }
}
