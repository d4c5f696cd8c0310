/**
 * Normalizes JSON text, so that equal values are spelled alike. It does not parse numbers, which would round long ones.
 */

/** A string without escapes, a whole number, or a word such as null. */
const CANONICAL = /^(?:"[^"\\]*"|-?[1-9]\d*|[a-z]+)$/;
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d{1,2})(?!\d))?|\s+/gs;

export function canonicalJson(json: string): string {
  if (CANONICAL.test(json)) return json;
  return json.replace(
    TOKEN,
    (token, sign: string, whole: string | undefined, ...rest: (string | undefined)[]) => {
      if (whole === undefined) return token[0] === '"' ? canonicalString(token) : '';
      const [fraction = '', exponent = '0'] = rest;
      const number = decimal(whole + fraction, whole.length + Number(exponent));
      return number === '0' ? number : sign + number;
    },
  );
}

function canonicalString(token: string): string {
  try {
    return JSON.stringify(JSON.parse(token));
  } catch {
    return token;
  }
}

/**
 * Formats digits as a decimal number without needless zeros. `point` is the number of digits before the decimal point.
 */
function decimal(digits: string, point: number): string {
  const padded = '0'.repeat(Math.max(0, -point)) + digits.padEnd(point, '0');
  const at = Math.max(0, point);
  let end = padded.length;
  while (end > at && padded[end - 1] === '0') end--;
  return (padded.slice(0, at).replace(/^0+/, '') || '0') + (end > at ? `.${padded.slice(at, end)}` : '');
}
