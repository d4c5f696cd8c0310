/** Accepts the input of tRPC's infinite queries, which add `direction` and may begin with a `cursor` of null. */
import { MendlogError } from '@mendlog/core';
import { z } from 'zod';
import { isObject } from '../../common/is-object.ts';
import type { Declaration } from './call-pipeline.ts';

/** Whether tRPC's clients offer an infinite query for this call. */
export function isPaged({ type, input }: Declaration): boolean {
  return type === 'query' && input instanceof z.ZodObject && 'cursor' in input.shape;
}

/** Returns the input as the call declares it. Throws BAD_REQUEST for a request for the previous page. */
export function pageInputOf(given: unknown): unknown {
  if (!isObject(given)) return given;
  const { direction = 'forward', cursor, ...input } = given;
  if (direction !== 'forward')
    throw new MendlogError(
      'BAD_REQUEST',
      'direction: expected "forward": a cursor leads only to the next page',
    );
  return cursor === null || cursor === undefined ? input : { ...input, cursor };
}
