/** `mendlog alert`: checks a rule at intervals, prints and posts its notifications, and saves its progress. */
import { setTimeout as delay } from 'node:timers/promises';
import { warn } from '../terminal/standard-error.ts';
import { Checker, NO_PROGRESS } from './checker.ts';
import { ClusterCalls } from './cluster-calls.ts';
import { jsonLines, textLines, webhookBody } from './message.ts';
import {
  type AlertOptions,
  consoleUrlOf,
  intervalMsOf,
  ruleOf,
  stateDirectoryOf,
  webhookUrlOf,
} from './options.ts';
import { StateFile } from './state-file.ts';
import { Webhook } from './webhook.ts';

export async function runAlert(
  names: string,
  query: string,
  options: AlertOptions,
  signal: AbortSignal,
): Promise<number> {
  const rule = ruleOf(names, query, options);
  const intervalMs = intervalMsOf(options);
  const consoleUrl = consoleUrlOf(options);
  const webhookUrl = webhookUrlOf(options);
  const { once = false, json, timeout: timeoutMs, late: findsLateLines } = options;

  const directory = stateDirectoryOf(options);
  using stateFile = directory === undefined ? undefined : new StateFile(directory, rule, webhookUrl);
  await using calls = new ClusterCalls(options, signal);
  const isDefaultState = directory !== options.state;
  if (isDefaultState) await stateFile?.takeOver(() => calls.scope());
  const saved = stateFile?.load() ?? { progress: NO_PROGRESS, unsent: [] };
  let { progress } = saved;
  let scope: string | undefined;
  const save = (unsent: readonly string[]) =>
    stateFile?.save({ progress, unsent, scope: scope ?? saved.scope });
  await using webhook = webhookUrl && new Webhook(webhookUrl, { signal, warn, retries: !once, onSent: save });
  for (const body of saved.unsent) webhook?.enqueue(body);
  const checker = new Checker(rule, progress, {
    calls,
    intervalMs,
    timeoutMs,
    findsLateLines,
    isOnlyCheck: once,
    signal,
  });

  for (let isFirst = true; ; isFirst = false) {
    const startMs = performance.now();
    const { finding, news } = await checker.check();
    if (isDefaultState && finding.state !== 'unknown') scope ??= await calls.scope();
    const error = finding.state === 'unknown' ? finding.error : undefined;
    // BAD_CONFIG and BAD_REQUEST on the first check mean a mistake in the command, which no later check can correct.
    // Mistakes that only the records reveal are posted instead, as they may first show at an unattended restart.
    const isInvalid = error?.code === 'BAD_CONFIG' || error?.code === 'BAD_REQUEST';
    if (isFirst && isInvalid && error.details.mistakes === undefined) throw error;
    for (const { subject, samples } of news)
      webhook?.enqueue(webhookBody(rule, subject, { samples, consoleUrl: consoleUrl ?? calls.url }));
    ({ progress } = checker);
    save(webhook?.unsent ?? saved.unsent);
    const subjects = news.map(({ subject }) => subject);
    if (isFirst && !subjects.includes(finding)) subjects.push(finding);
    process.stdout.write(json ? jsonLines(subjects, finding) : textLines(rule, subjects));
    if (once) {
      const failure = (await webhook?.settled()) ?? error;
      if (failure !== undefined) throw failure;
      return 0;
    }
    await delay(Math.max(0, startMs + intervalMs - performance.now()), undefined, { signal });
  }
}
