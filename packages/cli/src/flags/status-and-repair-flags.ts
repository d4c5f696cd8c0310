/** Defines `mendlog status`, `jobs`, `verify`, `losses`, `repair`, `healing`, `history` and `hints`. */

import { JOB_STATUSES } from '@mendlog/core/repair';
import { Option } from 'commander';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, clusterCommand, exec } from './shared-flags.ts';
import { byteCount, integerFrom, pastTimeMs } from './value-parsers.ts';

export function addStatusAndRepairCommands(program: MendlogCommand): void {
  clusterCommand(program, 'status')
    .description('show the health of the cluster and its nodes')
    .option(
      '--disk',
      'show only the free space of each node and the largest partitions, or all in a pipe or with --json',
    )
    .examples('mendlog status', 'mendlog status --cluster http://127.0.0.1:8080 --json')
    .action(clusterAction(async () => (await import('../operating/status.ts')).runStatus));

  addJobCommands(program);

  clusterCommand(program, 'verify')
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('compare all replicas without repairing them, and fail unless they are equal')
    .option('--status', 'only show when each partition was last verified and scrubbed')
    .optionExcluding(
      ['status'],
      '--deep',
      'first read the stored bytes on every replica, and replace corrupt records',
    )
    .addOption(
      new Option(
        '--rate <bytes>',
        'with --deep: bytes per second that each node reads; 0 is no limit (default: 64M)',
      )
        .argParser(byteCount)
        .conflicts('status'),
    )
    .examples(
      'mendlog verify',
      'mendlog verify --deep --rate 20M',
      'mendlog verify logs --json',
      'mendlog verify --status',
    )
    .action(clusterAction(async () => (await import('../operating/verify.ts')).runVerify));

  const losses = program.command('losses').description('list and acknowledge losses of data');
  clusterCommand(losses, 'list', { isDefault: true })
    .description('list what is lost, with its partitions, IDs and times (default)')
    .option('--all', 'include the losses that were acknowledged, and the damage that was repaired')
    .examples('mendlog losses', 'mendlog losses --all --json')
    .action(clusterAction(async () => (await import('../operating/losses.ts')).runLosses));
  clusterCommand(losses, 'acknowledge')
    .argument('<id>', 'ID of the loss')
    .description('accept a loss, so that status and verify stop reporting it; this changes no data')
    .examples('mendlog losses acknowledge 5c1e09a7')
    .action(clusterAction(async () => (await import('../operating/losses.ts')).runAcknowledge));

  clusterCommand(program, 'repair')
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('compare the replicas of one or all partitions and copy missing records')
    .examples('mendlog repair', 'mendlog repair logs')
    .action(clusterAction(async () => (await import('../operating/repair.ts')).runRepair));

  clusterCommand(program, 'healing')
    .description('show or change the rate limit of hint replay and repairs')
    .option(
      '--rate <bytes>',
      'bytes per second that each node receives, such as 20M; 0 is no limit',
      byteCount,
    )
    .optionExcluding(['rate'], '--reset', 'return each node to its configured limit')
    .examples('mendlog healing', 'mendlog healing --rate 20M', 'mendlog healing --reset')
    .action(clusterAction(async () => (await import('../operating/healing.ts')).runHealing));

  clusterCommand(program, 'history')
    .argument('[partition]', 'name of a partition (default: all partitions)')
    .description('list outages and other incidents, and what repaired them')
    .option('--since <time>', 'an ISO time, or a duration before now such as 12h', pastTimeMs)
    .option('--limit <n>', 'maximum number of incidents', integerFrom(1, 1000), 50)
    .option('--entries', 'list what each node recorded during these incidents')
    .examples('mendlog history --since 12h', 'mendlog history logs --entries')
    .action(clusterAction(async () => (await import('../operating/history.ts')).runHistory));

  clusterCommand(program, 'hints')
    .description('count pending hints (writes queued for unreachable nodes)')
    .examples('mendlog hints')
    .action(clusterAction(async () => (await import('../operating/hints.ts')).runHints));
}

/** Defines `mendlog jobs`. */
function addJobCommands(program: MendlogCommand): void {
  const jobs = program.command('jobs').description('list, pause, resume and cancel repair jobs');
  const commands = async () => await import('../operating/jobs.ts');

  clusterCommand(jobs, 'list', { isDefault: true })
    .description('list repair jobs with their progress, newest first (default)')
    .addOption(new Option('--status <status>', 'filter by status').choices(JOB_STATUSES))
    .option('--limit <n>', 'maximum number of jobs', integerFrom(1, 1000), 20)
    .examples('mendlog jobs --status RUNNING', 'mendlog jobs --status FAILED')
    .action(clusterAction(async () => (await commands()).runJobs));

  const addPause = (action: 'pause' | 'resume'): MendlogCommand =>
    clusterCommand(jobs, action)
      .argument('[job]', 'ID of a job (default: all repair)')
      .description(`${action} one job, or repair on all nodes`)
      .examples(`mendlog jobs ${action}`)
      .action((jobId, options) =>
        exec(async (signal) => (await commands()).runPause({ action, jobId }, options, signal)),
      );

  addPause('pause');
  clusterCommand(jobs, 'cancel')
    .argument('<job>', 'ID of the job')
    .description('cancel a pending or running job')
    .examples('mendlog jobs cancel 28d1604a-0df6-4f83-816d-7cedcf5b0683')
    .action(clusterAction(async () => (await commands()).runCancel));
  addPause('resume');
}
