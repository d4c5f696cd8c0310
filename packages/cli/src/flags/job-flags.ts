/** Defines `mendlog jobs`. */

import { JOB_STATUSES } from '@mendlog/core/repair';
import { type Command, Option } from 'commander';
import { clusterCommand, examples, exec } from './shared-flags.ts';
import { integerFrom } from './value-parsers.ts';

export function addJobCommands(program: Command): void {
  const jobs = program.command('jobs').description('list, pause, resume and cancel repair jobs');
  const commands = async () => await import('../operating/jobs.ts');

  clusterCommand(jobs, 'list', { isDefault: true })
    .description('list repair jobs with their progress, newest first (default)')
    .addOption(new Option('--status <status>', 'filter by status').choices(JOB_STATUSES))
    .option('--limit <n>', 'maximum number of jobs', integerFrom(1, 1000), 20)
    .addHelpText('after', examples('mendlog jobs --status RUNNING', 'mendlog jobs --status FAILED'))
    .action((options) => exec(async (signal) => (await commands()).runJobs(options, signal)));

  const addPause = (action: 'pause' | 'resume'): Command =>
    clusterCommand(jobs, action)
      .argument('[job]', 'ID of a job (default: all repair)')
      .description(`${action} one job, or repair on all nodes`)
      .addHelpText('after', examples(`mendlog jobs ${action}`))
      .action((jobId, options) =>
        exec(async (signal) => (await commands()).runPause({ action, jobId }, options, signal)),
      );

  addPause('pause');
  clusterCommand(jobs, 'cancel')
    .argument('<job>', 'ID of the job')
    .description('cancel a pending or running job')
    .addHelpText('after', examples('mendlog jobs cancel 28d1604a-0df6-4f83-816d-7cedcf5b0683'))
    .action((jobId, options) => exec(async (signal) => (await commands()).runCancel(jobId, options, signal)));
  addPause('resume');
}
