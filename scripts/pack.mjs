// Packs the built package `mendlog` as a tarball, and prints its path in the last line:
//
//   npm run pack [-- FOLDER]
import path from 'node:path';
import { packPackage } from './tarballs.mjs';

try {
  console.log(packPackage('.', path.resolve(process.argv[2] ?? '.')));
} catch (error) {
  console.error(`The package could not be packed: ${error.message}`);
  process.exitCode = 1;
}
