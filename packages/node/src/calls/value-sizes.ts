/** Measures inputs and responses without serializing them. */

/** Characters for which JSON needs six. */
const CONTROL = /[^\t\n\r -\uffff]/;
/** Stands for a field name, a number and punctuation. */
const VALUE_BYTES = 16;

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

/** Counts the values at all depths. A byte array is one value. */
export function hasMoreValuesThan(input: unknown, valuesMax: number): boolean {
  const values = [input];
  for (const value of values) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue;
    const inner: unknown[] = Array.isArray(value) ? value : Object.values(value);
    if (values.length + inner.length > valuesMax) return true;
    for (const one of inner) values.push(one);
  }
  return false;
}
