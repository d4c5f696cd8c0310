/** Process warnings that a busy program must not repeat. */

const WARNED_MAX = 100;

/** Returns a function that emits each message once, up to WARNED_MAX messages. */
export function warnOnce(code: string): (message: string) => void {
  const warned = new Set<string>();
  return (message) => {
    if (warned.has(message) || warned.size >= WARNED_MAX) return;
    warned.add(message);
    process.emitWarning(message, { code });
  };
}
