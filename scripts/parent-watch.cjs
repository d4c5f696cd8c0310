// Stops a script together with npm. npm passes SIGTERM to the shell that runs the script, and some shells, such as
// Debian's, exit without passing it on.
'use strict';

const pollMs = 200;
const parent = process.ppid;
/** A process that was started by hand may outlive its parent. */
const isScript = process.env.npm_lifecycle_script?.startsWith('node scripts/bootstrap.cjs') === true;

/** Sends this process a SIGTERM if the shell of its script has ended. Returns whether it did. */
function stopIfOrphaned() {
  return isScript && process.ppid !== parent && process.kill(process.pid, 'SIGTERM');
}

function stopWhenOrphaned() {
  const timer = setInterval(() => stopIfOrphaned() && clearInterval(timer), pollMs).unref();
}

module.exports = { stopIfOrphaned, stopWhenOrphaned };
