// Runs the version of pnpm that package.json names. npx fetches it, so only Node.js and npm are required.
'use strict';

const { spawnSync } = require('node:child_process');

const pnpmVersion = require('../package.json').packageManager.split('@')[1];

/** Like spawnSync: takes pnpm's arguments and spawnSync's options. */
function pnpm(args, options) {
  const env = { ...process.env };
  // In production mode the development dependencies would be left out, the compiler among them.
  delete env.NODE_ENV;
  // Read by prepare.cjs, which both calls this and is called by an install.
  env.MENDLOG_INSTALLING = '1';
  // npx is a .cmd file on Windows, and only a shell runs those.
  const shell = process.platform === 'win32';
  return spawnSync('npx', ['--yes', `pnpm@${pnpmVersion}`, ...args], { env, shell, ...options });
}

module.exports = { pnpm, pnpmVersion };
