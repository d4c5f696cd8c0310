import { expect, test } from 'vitest';
import { traceContextOf } from '../src/tracing.ts';

const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';

test.each([
  ['valid', 'a=1, b=2', `${traceparent} a=1, b=2`],
  ['too long', `a=1,b=${'x'.repeat(600)}`, `${traceparent} a=1`],
  ['not ASCII', 'a=é', traceparent],
  ['empty', '', traceparent],
])('trace context: tracestate is propagated only if it is valid (%s)', (_, tracestate, expected) => {
  expect(traceContextOf({ traceparent, tracestate })).toBe(expected);
});
