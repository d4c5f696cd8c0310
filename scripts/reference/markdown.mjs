// The pieces of Markdown that the reference pages are made of.

export const code = (text) => `\`${text}\``;

export const fenced = (language, text) => `\`\`\`${language}\n${text}\n\`\`\``;

/** Joins paragraphs, or nested lists of them, and leaves out the empty ones. */
export const blocks = (...parts) => parts.flat(Infinity).filter(Boolean).join('\n\n');

/** The anchor that GitHub generates for a heading. */
export const anchorOf = (title) =>
  title
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

export const sentence = (text) => text.replace(/^./, (first) => first.toUpperCase()).replace(/[^.]$/, '$&.');

export function table(header, rows) {
  if (rows.length === 0) return '';
  const line = (cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [header, header.map(() => '-'), ...rows].map(line).join('\n');
}

const LITERALS = [
  /`[^`]*`/, // code already
  /\b[A-Z][A-Z_]{5,}\b/, // error codes and environment variables
  /--[a-z][a-z-]*/,
  /<\w+>/,
  /\w+:\/\/[^\s,)]*(?<!\.)/,
  /'?[\w.]*\*[\w.]*(?<!\.)'?/, // patterns
];
const LITERAL = new RegExp(LITERALS.map(({ source }) => source).join('|'), 'g');

/** Marks up what a comment or help text means literally, and Markdown might interpret. */
export const prose = (text) =>
  text.replace(LITERAL, (found) => (found.startsWith('`') ? found : code(found)));
