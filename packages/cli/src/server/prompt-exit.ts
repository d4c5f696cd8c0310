/** Ends a server's process once it has drained. DNS lookups cannot be cancelled, and would keep it alive. */
import { exitWithoutJoining } from '@mendlog/storage/exit';

/** How long the process gets to end by itself. */
const GRACE_MS = 500;

/** Declare the result with `using` before the server, so that it is disposed of after the server. */
export function promptExit(): Disposable {
  return { [Symbol.dispose]: () => void setTimeout(exitWithoutJoining, GRACE_MS).unref() };
}
