/** Words an alert, for a terminal and for Slack. Text from logs, queries and errors cannot become markup. */
import { safeText } from '../terminal/terminal-text.js';
import type { AlertRule, Finding } from './rule.js';

/** With five samples, these keep a message below the 4,000 characters at which Slack may split it. */
const LINE_LENGTH_MAX = 350;
const LINK_LENGTH_MAX = 1200;

const HEADINGS = { firing: 'Firing', ok: 'Resolved', unknown: 'Cannot check' } as const;
const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
] as const;
/** Slack has no escape for a backtick, which could end the code block, so it is written as in JSON. */
const ESCAPES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '`': '\\u0060' };

export function summaryOf({ overMs, above }: AlertRule, finding: Finding): string {
  if (finding.state === 'unknown') return `${finding.error.code}: ${finding.error.message}`;
  const [unit, unitMs] = UNITS.find(([, ms]) => overMs % ms === 0) ?? ['ms', 1];
  const matches = finding.count === 1 ? '1 match' : `${finding.count} matches`;
  return `${matches} in ${overMs / unitMs}${unit} (threshold ${above})`;
}

export function webhookBody(
  rule: AlertRule,
  finding: Finding,
  { samples, consoleUrl }: { readonly samples: readonly string[]; readonly consoleUrl: string | undefined },
): string {
  const summary = summaryOf(rule, finding);
  const isUnknown = finding.state === 'unknown';
  const details = isUnknown ? [summary] : samples;
  const time = new Date(finding.timeMs).toISOString();
  const lines = [
    `*${HEADINGS[finding.state]}* \`${literal(`${rule.patterns.join(',')} ${rule.query}`)}\``,
    `${isUnknown ? 'The query failed' : summary} at ${time}`,
    ...(details.length > 0 ? ['```', ...details.map(literal), '```'] : []),
  ];
  if (consoleUrl !== undefined) {
    const range = { from: new Date(Math.max(0, finding.timeMs - rule.overMs)).toISOString(), to: time };
    const period = { partition: rule.patterns.join(','), ...range };
    const link = [{ ...period, query: rule.query }, period, range]
      .map((search) => `${consoleUrl}/#/search?${new URLSearchParams(search)}`.replaceAll('&', '&amp;'))
      .find(({ length }) => length <= LINK_LENGTH_MAX);
    lines.push(`<${link ?? consoleUrl}|Open the console>`);
  }
  // A preview would make Slack fetch a URL from a log line.
  return JSON.stringify({ text: lines.join('\n'), unfurl_links: false, unfurl_media: false });
}

function literal(text: string): string {
  let line = '';
  for (const character of text) {
    if (line.length >= LINE_LENGTH_MAX) return `${line}…`;
    line += ESCAPES[character] ?? safeText(character);
  }
  return line;
}
