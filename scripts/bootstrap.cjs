// Entry point of every npm script: reports an unsupported Node.js version, or else runs prepare.cjs. It uses
// only old JavaScript syntax so that any Node.js can parse it.
//
// Long-running scripts in package.json begin with `set sh=; node() { exec node "$@"; } &&`. That makes sh
// replace itself with Node.js, so that the signals which npm forwards arrive here. cmd.exe has no exec, and
// reads the same text as the assignment of a variable.
'use strict';

var required = [20, 19];
var found = process.versions.node.split('.');
var major = Number(found[0]);
var minor = Number(found[1]);

if (major < required[0] || (major === required[0] && minor < required[1])) {
  console.error(
    'Mendlog needs Node.js ' +
      required.join('.') +
      ' or newer, and this is ' +
      process.versions.node +
      ': install a newer one from https://nodejs.org and try again.'
  );
  process.exit(1);
} else {
  require('./prepare.cjs').main(process.argv.slice(2));
}
