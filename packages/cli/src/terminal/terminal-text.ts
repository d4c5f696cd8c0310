/**
 * Escapes stored text for a terminal, where escape sequences could move the cursor, set the title or inject a command.
 * JSON escapes only the C0 controls. This module also escapes the other control characters, line and paragraph
 * separators, and bidirectional marks.
 */

const LEFT_BY_JSON = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** Escapes control characters, line separators and bidirectional marks in single-line JSON, keeping its meaning. */
export function safeJson(json: string): string {
  return json.replace(
    LEFT_BY_JSON,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Escapes control characters as JSON does, and leaves all other text unchanged. */
export function safeText(text: string): string {
  const escaped = safeJson(JSON.stringify(text)).slice(1, -1);
  return escaped.replace(/\\(["\\])/g, '$1');
}
