/**
 * Protocol versions, as WebSocket subprotocols. The client offers all that it supports and the server picks
 * the latest common one, so consecutive releases are compatible. Add new versions at the front, and remove
 * one only when no release that may still be running needs it.
 *
 *   mendlog.6   calls may carry a traceparent
 */
export const PROTOCOLS: readonly string[] = ['mendlog.6', 'mendlog.5'];

/** The first version in which calls carry a traceparent. */
export const TRACED_PROTOCOL = 'mendlog.6';

/** Returns undefined if there is no common version. */
export function latestCommon(
  offered: Iterable<string>,
  supported: readonly string[] = PROTOCOLS,
): string | undefined {
  const known = new Set(offered);
  return supported.find((protocol) => known.has(protocol));
}

/**
 * The WebSocket close code of a server that is shutting down. Like HTTP/2's GOAWAY, the close reason is the
 * id of the last call that it accepted, so the caller knows that later ones were not executed.
 */
export const DRAINED_CLOSE_CODE = 4503;
