const seen = new Uint8Array(256);

/** How many different byte values occur. */
export function distinctBytes(bytes: Uint8Array): number {
  seen.fill(0);
  let distinct = 0;
  for (let i = 0; i < bytes.length; i++) {
    distinct += 1 - (seen[bytes[i] as number] as number);
    seen[bytes[i] as number] = 1;
  }
  return distinct;
}
