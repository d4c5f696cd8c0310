/**
 * Finds the REST route of a request, and the parameters in its path.
 *
 * It does not use rou3, which ignores a final slash, so that a get of an empty key would list all keys. With patterns
 * that prevent this, its lookups take six times as long.
 */

import { MendlogError } from '@mendlog/core';
import type { Route, Subtree } from './routes.ts';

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

export class RouteTable {
  readonly routes: readonly Route[];
  readonly #subtrees: readonly Subtree[];
  readonly #patterns: readonly RoutePattern[];
  readonly #withParameters: readonly RoutePattern[];
  /** The routes without parameters, by path, so that most writes need only one lookup. */
  readonly #fixed = new Map<string, FoundRoute[]>();

  constructor(routes: readonly Route[], subtrees: readonly Subtree[]) {
    this.routes = routes;
    this.#subtrees = subtrees;
    this.#patterns = routes.map((route) => ({
      route,
      pattern: new RegExp(`^${route.path.replaceAll('.', '\\.').replace(PARAMETER, '([^/]*)')}$`),
      names: [...route.path.matchAll(PARAMETER)].map(([, name]) => name as string),
    }));
    this.#withParameters = this.#patterns.filter(({ names }) => names.length > 0);
    for (const { route, names } of this.#patterns)
      if (names.length === 0)
        this.#fixed.set(route.path, [...(this.#fixed.get(route.path) ?? []), { route, parameters: {} }]);
  }

  subtreeOf(path: string): Subtree | undefined {
    return this.#subtrees.find((subtree) => subtree.path.test(path));
  }

  /** Throws NOT_FOUND, METHOD_NOT_ALLOWED or BAD_REQUEST. */
  find(method: string, path: string): FoundRoute {
    const fixed = this.#fixed.get(path)?.find(({ route }) => route.method === method);
    if (fixed !== undefined) return fixed;
    for (const { route, pattern, names } of this.#withParameters) {
      const match = route.method === method ? pattern.exec(path) : null;
      if (match === null) continue;
      const parameters: Record<string, string> = {};
      for (const [i, name] of names.entries()) parameters[name] = decodeSegment(match[i + 1] ?? '');
      return { route, parameters };
    }
    const methods = this.#patterns
      .filter(({ pattern }) => pattern.test(path))
      .map(({ route }) => route.method);
    if (methods.length > 0) throw methodNotAllowed(path, methods);
    const remedy = path.endsWith('/_bulk') ? 'the bulk API is under /elasticsearch' : 'see /openapi.json';
    throw new MendlogError('NOT_FOUND', `unknown path ${path}: ${remedy}`);
  }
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
