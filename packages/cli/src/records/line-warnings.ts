/** Notices input whose lines are not its events. They are still stored line by line, as scripts rely on. */

const CR = 13;

/** Judges the input by its first line. */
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
