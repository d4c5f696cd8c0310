/** `mendlog alert`: counts the matches of a filter at intervals, and posts each change of state to a webhook. */
import { setTimeout as delay } from 'node:timers/promises';
import { patternsOf, warn } from '../search/partition-argument.js';
import { safeJson, safeText } from '../terminal/terminal-text.js';
import { Checker } from './checker.js';
import { summaryOf, webhookBody } from './message.js';
import { type AlertOptions, consoleUrlOf, intervalMsOf, webhookUrlOf } from './options.js';
import { type AlertRule, expectFilter, type Finding } from './rule.js';
import { Webhook } from './webhook.js';

export async function runAlert(
  names: string,
  query: string,
  options: AlertOptions,
  signal: AbortSignal,
): Promise<number> {
  expectFilter(query);
  const rule: AlertRule = {
    patterns: patternsOf(names, query),
    query: query.trim() || '*',
    overMs: options.over,
    above: options.above,
  };
  const intervalMs = intervalMsOf(options);
  const consoleUrl = consoleUrlOf(options);
  const webhookUrl = webhookUrlOf(options);
  const webhook = webhookUrl && new Webhook(webhookUrl, { signal, warn });
  await using checker = new Checker(rule, options, signal);
  const print = (finding: Finding) => process.stdout.write(`${lineOf(rule, finding, options)}\n`);
  const bodyOf = async (finding: Finding) =>
    webhookBody(rule, finding, {
      samples: await checker.samplesFor(finding),
      consoleUrl: consoleUrl ?? checker.url,
    });

  let last = await checker.check();
  const error = last.state === 'unknown' ? last.error : undefined;
  // These are mistakes in the command, which no later check can correct.
  if (error?.code === 'BAD_CONFIG' || error?.code === 'BAD_REQUEST') throw error;
  print(last);
  if (options.once) {
    const failure = last.state === 'ok' ? undefined : ((await webhook?.post(await bodyOf(last))) ?? error);
    if (failure !== undefined) throw failure;
    return 0;
  }
  if (last.state !== 'ok') webhook?.enqueue(await bodyOf(last));
  for (;;) {
    const elapsedMs = Math.max(0, Date.now() - last.timeMs);
    await delay(Math.max(0, intervalMs - elapsedMs), undefined, { signal });
    const finding = await checker.check();
    if (finding.state !== last.state) {
      print(finding);
      webhook?.enqueue(await bodyOf(finding));
    }
    last = finding;
  }
}

function lineOf(rule: AlertRule, finding: Finding, { json }: AlertOptions): string {
  const { timeMs, ...rest } = finding;
  const time = new Date(timeMs).toISOString();
  return json
    ? safeJson(JSON.stringify({ time, ...rest }))
    : safeText(`${time} ${finding.state}: ${summaryOf(rule, finding)}`);
}
