/**
 * Formats an alert's notifications for a terminal and for Slack. Text from logs, queries and errors is escaped, so that
 * it cannot become markup.
 */
import type { QueryRow } from '@mendlog/query';
import { durationText } from '../flags/value-parsers.ts';
import { safeJson, safeText } from '../terminal/terminal-text.ts';
import { type AlertRule, type Finding, type LateNotice, periodOf } from './rule.ts';
import { sampleOf } from './sample.ts';
import { literal } from './slack-text.ts';

type Subject = Finding | LateNotice;

/** Length limits that keep a message with five sample lines below the 4,000 characters at which Slack may split it. */
const LINE_LENGTH_MAX = 350;
const LINK_LENGTH_MAX = 1200;

const HEADINGS = {
  firing: 'Firing',
  ok: 'Resolved',
  pending: 'Pending',
  unknown: 'Cannot check',
  late: 'Late',
} as const;

export function textLines(rule: AlertRule, subjects: readonly Subject[]): string {
  return subjects
    .map((one) => `${safeText(`${iso(one.timeMs)} ${kindOf(one)}: ${summaryOf(rule, one)}`)}\n`)
    .join('');
}

/**
 * Formats notifications as JSON Lines. Every line must have an alert state, so a notice about late matches is merged
 * into the line of the current finding.
 */
export function jsonLines(subjects: readonly Subject[], current: Finding): string {
  const lines = new Map<Finding, object>();
  for (const one of subjects) {
    if ('state' in one) lines.set(one, { ...lines.get(one) });
    else lines.set(current, { late: one.late });
  }
  return [...lines]
    .map(
      ([{ timeMs, ...rest }, late]) =>
        `${safeJson(JSON.stringify({ time: iso(timeMs), ...rest, ...late }))}\n`,
    )
    .join('');
}

export function webhookBody(
  rule: AlertRule,
  subject: Subject,
  { samples, consoleUrl }: { readonly samples: readonly QueryRow[]; readonly consoleUrl: string | undefined },
): string {
  const summary = summaryOf(rule, subject);
  const hasFailed = 'error' in subject;
  const details = hasFailed
    ? [literal(summary, LINE_LENGTH_MAX)]
    : samples.map((row) => sampleOf(row, LINE_LENGTH_MAX));
  const lines = [
    `*${HEADINGS[kindOf(subject)]}* \`${literal(`${rule.patterns.join(',')} ${rule.query}`, LINE_LENGTH_MAX)}\``,
    `${hasFailed ? 'The query failed' : summary} at ${iso(subject.timeMs)}`,
    ...(subject.missed ? ['This message is late, because the check could not run at that time.'] : []),
    ...('late' in subject
      ? ['Late lines that follow these without a pause get no message of their own.']
      : []),
    ...(details.length > 0 ? ['```', ...details, '```'] : []),
  ];
  if (consoleUrl !== undefined) {
    const { fromMs, toMs } = 'dated' in subject ? subject.dated : periodOf(rule, subject.timeMs);
    // An event time may have a fraction of a millisecond.
    const range = { from: iso(fromMs), to: iso('dated' in subject ? toMs + 1 : toMs) };
    const period = { partition: rule.patterns.join(','), ...range };
    const link = [{ ...period, query: rule.query }, period, range]
      .map((search) => `${consoleUrl}/#/search?${new URLSearchParams(search)}`.replaceAll('&', '&amp;'))
      .find(({ length }) => length <= LINK_LENGTH_MAX);
    lines.push(`<${link ?? consoleUrl}|Open the console>`);
  }
  // Disable link previews, which would make Slack fetch a URL from a log line.
  return JSON.stringify({ text: lines.join('\n'), unfurl_links: false, unfurl_media: false });
}

function kindOf(subject: Subject): keyof typeof HEADINGS {
  return 'state' in subject ? subject.state : 'late';
}

function summaryOf({ overMs, above, below }: AlertRule, subject: Subject): string {
  if ('error' in subject) return `${subject.error.code}: ${subject.error.message}`;
  const period = durationText(overMs);
  const count = 'late' in subject ? subject.late : subject.count;
  const matches = count === 1 ? '1 match' : `${count} matches`;
  if ('dated' in subject)
    return `${matches} dated outside the last ${period} (${iso(subject.dated.fromMs)} to ${iso(subject.dated.toMs)}) had arrived`;
  const limits = [below !== undefined && `minimum ${below}`, above !== undefined && `threshold ${above}`];
  return `${matches} in ${period} (${limits.filter(Boolean).join(', ')})`;
}

function iso(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
