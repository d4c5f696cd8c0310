/** Finds the REST route of a request, and the parameters in its path. */

import { MendlogError } from '@mendlog/core';
import { ROUTES, type Route } from './routes.js';

interface FoundRoute {
  readonly route: Route;
  readonly parameters: Readonly<Record<string, string>>;
}

interface RoutePattern {
  readonly route: Route;
  /** Matches the route's paths, with a group for each parameter. */
  readonly pattern: RegExp;
  readonly names: readonly string[];
}

const PARAMETER = /:(\w+)/g;

const PATTERNS: readonly RoutePattern[] = ROUTES.map((route) => ({
  route,
  pattern: new RegExp(`^${route.path.replaceAll('.', '\\.').replace(PARAMETER, '([^/]*)')}$`),
  names: [...route.path.matchAll(PARAMETER)].map(([, name]) => name as string),
}));

/** The routes without parameters, by path, so that most writes need only one lookup. */
const FIXED = new Map<string, FoundRoute[]>();
for (const { route, names } of PATTERNS)
  if (names.length === 0)
    FIXED.set(route.path, [...(FIXED.get(route.path) ?? []), { route, parameters: {} }]);
const WITH_PARAMETERS = PATTERNS.filter(({ names }) => names.length > 0);

/** Throws NOT_FOUND, METHOD_NOT_ALLOWED or BAD_REQUEST. */
export function findRoute(method: string, path: string): FoundRoute {
  const fixed = FIXED.get(path)?.find(({ route }) => route.method === method);
  if (fixed !== undefined) return fixed;
  for (const { route, pattern, names } of WITH_PARAMETERS) {
    const match = route.method === method ? pattern.exec(path) : null;
    if (match === null) continue;
    const parameters: Record<string, string> = {};
    for (const [i, name] of names.entries()) parameters[name] = decodeSegment(match[i + 1] ?? '');
    return { route, parameters };
  }
  const methods = PATTERNS.filter(({ pattern }) => pattern.test(path)).map(({ route }) => route.method);
  if (methods.length > 0) throw methodNotAllowed(path, methods);
  const remedy = path.endsWith('/_bulk') ? 'the bulk API is under /elasticsearch' : 'see /openapi.json';
  throw new MendlogError('NOT_FOUND', `unknown path ${path}: ${remedy}`);
}

export function methodNotAllowed(path: string, methods: readonly string[]): MendlogError {
  const allow = methods.flatMap((method) => (method === 'GET' ? ['GET', 'HEAD'] : [method])).join(', ');
  return new MendlogError('METHOD_NOT_ALLOWED', `${path} takes ${allow}`, { details: { allow } });
}

export function decodeSegment(segment: string): string {
  if (!segment.includes('%')) return segment;
  try {
    return decodeURIComponent(segment);
  } catch (cause) {
    throw new MendlogError('BAD_REQUEST', 'the path contains an invalid percent escape', { cause });
  }
}
