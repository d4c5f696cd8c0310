/**
 * Warns about input that does not have one event per line. Such input is still stored line by line, because scripts
 * rely on that.
 */

const CR = 13;

/** Warns if the first line suggests indented JSON, or lines that end with a carriage return alone. */
export function warnAboutLines(first: Uint8Array, warn: (message: string) => void): void {
  if (/^(\[|\{|\[ ?\{)\s*$/.test(Buffer.from(first.subarray(0, 100)).toString()))
    warn(
      "the input looks like indented JSON, but each line becomes a record; pipe it through jq -c . (for an array, jq -c '.[]')",
    );
  if (first.subarray(0, -1).includes(CR))
    warn(
      "the first line has carriage returns, which do not end a record; if they should, pipe it through tr '\\r' '\\n'",
    );
}
