/** Escapes text for Slack, so that it cannot become markup. */
import { safeText } from '../terminal/terminal-text.ts';

/** A backtick could end the code block and has no escape in Slack, so it is written as in JSON. */
const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '`': '\\u0060' };

export function escaped(text: string): string {
  return safeText(text).replace(/[&<>`]/g, (character) => ESCAPES[character] ?? '');
}

/** Escapes text, and cuts out its middle if it is too long, because a stack trace may name its error at either end. */
export function literal(text: string, lengthMax: number): string {
  if (text.length <= lengthMax && escaped(text).length <= lengthMax) return escaped(text);
  const fitting = (characters: string[]): string[] => {
    let length = 0;
    return characters.map(escaped).filter((one) => {
      length += one.length;
      return length < lengthMax / 2;
    });
  };
  const [start, end] = [[...text.slice(0, lengthMax)], [...text.slice(-lengthMax)].reverse()];
  return `${fitting(start).join('')}…${fitting(end).reverse().join('')}`;
}
