/**
 * Recognizes MENDLOG_ variables that are not settings. Container platforms inject service addresses in
 * variables named after the service, which is likely to be called mendlog or mendlog-gateway.
 *
 *   Kubernetes   MENDLOG_SERVICE_HOST, MENDLOG_SERVICE_PORT, MENDLOG_SERVICE_PORT_HTTP
 *   both         MENDLOG_PORT=tcp://10.0.0.11:8080, MENDLOG_PORT_8080_TCP and its _ADDR, _PORT and _PROTO
 *   Docker       MENDLOG_NAME=/app/mendlog, and MENDLOG_ENV_ before each variable of the linked container
 */
const NAMES = [
  /_SERVICE_(?:HOST|PORT(?:_[A-Z0-9_]+)?)$/,
  /_PORT_[0-9]+_(?:TCP|UDP|SCTP)(?:_(?:ADDR|PORT(?:_START|_END)?|PROTO))?$/,
  /^MENDLOG_(?:[A-Z0-9_]+_)?ENV_/,
];

/**
 * The platform's variables that must also match by value, so that a user's MENDLOG_PORT=8080 is still reported as
 * unknown.
 */
const NAMES_WITH_VALUES: readonly (readonly [name: RegExp, value: RegExp])[] = [
  [/_PORT$/, /^(?:tcp|udp|sctp):\/\//],
  [/_NAME$/, /^\/[^/]+\/[^/]+$/],
];

export function isPlatformVariable(variable: string, value: string): boolean {
  return (
    NAMES.some((name) => name.test(variable)) ||
    NAMES_WITH_VALUES.some(([name, form]) => name.test(variable) && form.test(value))
  );
}
