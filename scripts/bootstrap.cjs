// Entry point of every npm script: reports a Node.js version that is too old, or else runs prepare.cjs. It
// uses only old JavaScript syntax so that any Node.js can parse it.
'use strict';

var version = process.versions.node.split('.').map(Number);

if (version[0] > 26 || (version[0] === 26 && version[1] >= 15)) {
  require('./prepare.cjs').main(process.argv.slice(2));
} else {
  console.error(
    'Mendlog needs Node.js 26.15 or newer, and this is ' +
      process.versions.node +
      ': install one from https://nodejs.org and try again.'
  );
  process.exit(1);
}
