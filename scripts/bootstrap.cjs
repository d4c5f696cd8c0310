// Entry point of every npm script: reports a Node.js version that cannot build Mendlog, or else runs prepare.cjs. It
// uses only old JavaScript syntax so that any Node.js can parse it.
'use strict';

var found = process.versions.node.split('.');
var major = Number(found[0]);
var minor = Number(found[1]);

// The built package runs on the `engines` of package.json. A build also needs those of the bundler.
var canRun = major > 20 || (major === 20 && minor >= 19);
var canBuild = canRun && major !== 21 && !(major === 22 && minor < 12);

if (canBuild) {
  require('./prepare.cjs').main(process.argv.slice(2));
} else if (!canRun || !require('./prepare.cjs').hasNothingToDo(process.argv[2])) {
  console.error(
    'Building Mendlog needs Node.js 20 (from 20.19), or 22.12 or newer, and this is ' +
      process.versions.node +
      ': install one from https://nodejs.org and try again.'
  );
  process.exit(1);
}
