/** Returns the ID in an access token, `mendlog_<id>_<secret>`, or undefined if there is none. An ID is not secret. */
export function tokenIdOf(text: string): string | undefined {
  return /^mendlog_([0-9a-f]{12})_/.exec(text)?.[1];
}
