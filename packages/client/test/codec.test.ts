import { describe, expect, it } from 'vitest';
import { bytesCodec, jsonCodec, textCodec } from '../src/codec.ts';

describe('codec', () => {
  it('json: a value round-trips, and a schema validates in both directions', () => {
    const codec = jsonCodec<{ n: number }>();
    expect(codec.decode(codec.encode({ n: 1 }))).toEqual({ n: 1 });
    const strict = jsonCodec({
      parse(value: unknown): number {
        if (typeof value !== 'number') throw new TypeError('not a number');
        return value;
      },
    });
    expect(strict.decode(strict.encode(7))).toBe(7);
    expect(() => strict.decode(textCodec.encode('"seven"'))).toThrow('not a number');
  });

  it('json: a value without a JSON form is refused (value=undefined)', () => {
    expect(() => jsonCodec<unknown>().encode(undefined)).toThrow(TypeError);
  });

  it.each<[string, (value: never) => unknown, unknown, string]>([
    [
      'multiplies',
      ({ cents }: { cents: number }) => ({ cents: cents * 100 }),
      { cents: 3 },
      'changes the value',
    ],
    ['changes its input', (list: number[]) => (list.push(0) > 0 ? list : []), [1], 'changes the value'],
    ['reads nothing', (value: unknown) => (value === 1 ? 2 : undefined), 1, 'changes the value'],
    ['makes a Map', (value: object) => new Map(Object.entries(value)), { a: 1 }, 'the contents of Map'],
    ['is asynchronous', async (value: unknown) => value, { a: 1 }, 'must be synchronous'],
  ])('json: a value that would not read back as stored is refused (schema %s)', (_, parse, value, why) => {
    expect(() => jsonCodec({ parse }).encode(value)).toThrow(why);
  });

  it.each<[string, (value: never) => unknown, unknown, unknown]>([
    ['trims', (text: string) => text.trim(), ' tea ', 'tea'],
    ['coerces a date', (time: string) => new Date(time), '1970-01-01', new Date(0)],
    ['adds defaults', (value: object) => ({ tags: {}, note: undefined, ...value }), {}, { tags: {} }],
    [
      'reorders keys',
      (value: object) => Object.fromEntries(Object.entries(value).reverse()),
      { a: 1, b: 2 },
      { a: 1, b: 2 },
    ],
  ])('json: a transform that has no further effect is accepted (schema %s)', (_, parse, value, read) => {
    const codec = jsonCodec({ parse });
    expect(codec.decode(codec.encode(value))).toEqual(read);
  });

  it('text: invalid UTF-8 is rejected, and a byte order mark is preserved', () => {
    expect(textCodec.decode(textCodec.encode('\u{feff}ü'))).toBe('\u{feff}ü');
    expect(() => textCodec.decode(Uint8Array.of(0xff))).toThrow(TypeError);
  });

  it('text and bytes: a value of the wrong type is rejected instead of coerced', () => {
    for (const codec of [textCodec, bytesCodec])
      expect(() => Reflect.apply(codec.encode, codec, [5])).toThrow(TypeError);
    expect(() => Reflect.apply(bytesCodec.encode, bytesCodec, ['text'])).toThrow(TypeError);
  });

  it('bytes: values pass through unchanged', () => {
    const bytes = Uint8Array.of(0, 13, 10, 255);
    expect(bytesCodec.decode(bytesCodec.encode(bytes))).toBe(bytes);
  });
});
