/** Measures inputs and responses without serializing them. */

/** Matches the control characters that JSON escapes with up to six characters each. */
const CONTROL = /[^\t\n\r -\uffff]/;
/** The estimated JSON overhead of one value: a field name, a number and punctuation. */
const VALUE_BYTES = 16;

/** The approximate memory of a record in flight, apart from the copies of its value. */
export const RECORD_OVERHEAD_BYTES = 400;

/** The approximate length of a response as JSON. */
export function jsonBytesOf(value: unknown): number {
  if (typeof value === 'string')
    return (
      VALUE_BYTES + (value.length > VALUE_BYTES && CONTROL.test(value) ? JSON.stringify(value) : value).length
    );
  if (typeof value !== 'object' || value === null) return VALUE_BYTES;
  let bytes = VALUE_BYTES;
  for (const inner of Array.isArray(value) ? value : Object.values(value)) bytes += jsonBytesOf(inner);
  return bytes;
}

/**
 * Estimates the heap memory that an input takes while its call runs. Returns undefined if the input has more than
 * `valuesMax` values, including nested ones. The estimate assumes that every value becomes a record and every character
 * takes two bytes. The contents of byte arrays are not on the heap, and are not counted.
 */
export function heapBytesOf(input: unknown, valuesMax: number): number | undefined {
  const values = [input];
  let characters = 0;
  for (const value of values) {
    if (typeof value === 'string') characters += value.length;
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue;
    const inner: unknown[] = Array.isArray(value) ? value : Object.values(value);
    if (values.length + inner.length > valuesMax) return undefined;
    for (const one of inner) values.push(one);
  }
  return 2 * characters + values.length * RECORD_OVERHEAD_BYTES;
}
