/** Defines the commands that move data out of and into Mendlog. With `--cluster`, they use a running cluster. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, Option } from 'commander';
import { lazyAction, run } from '../common/run-command.ts';
import type { MendlogCommand } from './mendlog-command.ts';
import { clusterAction, defaultCommand, exec, withCluster } from './shared-flags.ts';
import { durationMs, integerFrom, listed } from './value-parsers.ts';

const BACKUP = [
  '--backup <id>',
  'which backup of a cluster to use (default: the latest complete one)',
] as const;
const FROM = ['--from <location>', 'directory or s3://bucket/prefix with the backups of a cluster'] as const;
const MIRRORED_FILE = /\d{16}-[0-9a-f]{24}\.ndjson(\.gz)?$/;

function clusterOption(...conflicts: string[]): Option {
  return new Option('--cluster <url>', 'use the running cluster at these URLs (default: MENDLOG_CLUSTER)')
    .argParser(listed)
    .conflicts(conflicts);
}

/** Lets MENDLOG_CLUSTER stand for `--cluster`, unless the option `directory` names a data directory. */
function clusterFromEnvironment(directory: 'data' | 'to'): (command: Command) => void {
  return (command) => {
    const urls = listed(process.env.MENDLOG_CLUSTER ?? '');
    if (
      urls.length > 0 &&
      (command.getOptionValue('cluster') ?? command.getOptionValue(directory)) === undefined
    )
      command.setOptionValue('cluster', urls);
  };
}

export function addTransferCommands(program: MendlogCommand): void {
  const online = async () => await import('../transfer/cluster-backup.ts');
  const offline = async () => await import('../transfer/node-backup.ts');

  program
    .command('backup')
    .description('back up a running cluster (--cluster) or a stopped node')
    .option('--data <dir>', 'data directory of the node')
    .addOption(clusterOption('data'))
    .hook('preAction', clusterFromEnvironment('data'))
    .requiredOption('--to <dir>', 'backup directory (for a node: empty or missing), or s3://bucket/prefix')
    .optionExcluding(['data'], '--allow-incomplete', 'if records have no intact copy, save all others')
    .optionExcluding(['data'], '--new-cluster', 'continue a location that holds backups of another cluster')
    .secretOption()
    .configOption()
    .action((options, command: Command) => {
      if (options.cluster !== undefined)
        return exec(async (signal) => (await online()).runClusterBackup(options, signal));
      if (isS3(options.to)) command.error('a backup to S3 needs --cluster');
      return run(async (signal) => (await offline()).runBackup(options, signal));
    });

  const backups = program.command('backups').description('list and prune the backups of a cluster');
  defaultCommand(backups, 'list')
    .description('list the backups in a location, oldest first (default)')
    .requiredOption(...FROM)
    .option('--json', 'print one JSON object per line')
    .action(clusterAction(async () => (await import('../transfer/backups.ts')).runListBackups));
  backups
    .command('prune')
    .description('verify the newest complete backup, then delete old backups and unused chunks')
    .requiredOption(...FROM)
    .requiredOption('--keep <n>', 'number of complete backups to keep', integerFrom(1, 999_999))
    .option('--dry-run', 'show what would be deleted, and delete nothing')
    .option('-y, --yes', 'do not ask for confirmation')
    .action(lazyAction(async () => (await import('../transfer/backups.ts')).runPruneBackups));

  program
    .command('verify-backup')
    .argument('<dir>', 'backup directory, or s3://bucket/prefix')
    .description('read a whole backup, in a directory or S3, and verify it against its manifest')
    .option(...BACKUP)
    .secretOption()
    .configOption()
    .action((dir, options) =>
      run(async (signal) =>
        isClusterBackup(dir) || options.backup !== undefined
          ? (await online()).runVerifyClusterBackup(dir, options, signal)
          : (await offline()).runVerifyBackup(dir, options, signal),
      ),
    );

  program
    .command('restore')
    .argument('<dir>', 'backup directory, or s3://bucket/prefix')
    .description(
      'restore a backup into an empty cluster (--cluster) or a new data directory, or one partition of it',
    )
    .option('--to <dir>', 'data directory to create (must be empty or not exist)')
    .option('--id <node>', 'id of the restored node (default: the node that was backed up)')
    .addOption(clusterOption('to', 'id'))
    .hook('preAction', clusterFromEnvironment('to'))
    .addOption(new Option(...BACKUP).conflicts('to'))
    .optionExcluding(
      ['to'],
      '--partition <name>',
      'restore only this partition, into a cluster that may be in use',
    )
    .option('--into <name>', 'restore the partition under another name, as is needed after a drop or trim')
    .optionExcluding(
      ['to'],
      '--retention',
      'apply the retention limits and rules, even if they delete restored records',
    )
    .optionExcluding(
      ['to'],
      '--no-retention',
      'leave out the retention limits and rules, so that expired records stay',
    )
    .optionExcluding(
      ['partition'],
      '--tokens',
      "restore the backup's tokens, also any that were revoked since",
    )
    .option('--no-tokens', "leave out the backup's tokens")
    .secretOption()
    .configOption()
    .action((dir, options, command: Command) => {
      if (options.into !== undefined && options.partition === undefined)
        command.error('--into needs --partition <name>');
      if (options.cluster !== undefined)
        return exec(async (signal) => (await online()).runClusterRestore(dir, options, signal));
      if (isClusterBackup(dir) || options.partition !== undefined)
        command.error('a backup of a cluster is restored with --cluster <url>');
      if (options.to === undefined) command.error("required option '--to <dir>' not specified");
      return run(async (signal) => (await offline()).runRestore(dir, options, signal));
    });

  program
    .command('export')
    .description('export a partition of a running cluster (--cluster) or a stopped node as JSON Lines')
    .option('--data <dir>', 'data directory of the node')
    .addOption(clusterOption('data'))
    .hook('preAction', clusterFromEnvironment('data'))
    .requiredOption('--partition <name>', 'partition to export')
    .option('--to <file>', 'file to create (default: - for stdout)')
    .optionExcluding(
      ['cluster'],
      '--allow-incomplete',
      "export a stopped node's copy, although it may lack records or have deleted ones",
    )
    .secretOption()
    .configOption()
    .action((options, command: Command) => {
      if (isS3(options.to ?? ''))
        command.error('an export is written to a file or stdout: for S3, use mirror or backup');
      return (options.cluster ? exec : run)(async (signal) =>
        (await import('../transfer/export.ts')).runExport(options, signal),
      );
    });

  program
    .command('import')
    .argument('[file]', 'file written by mendlog export, or - for stdin')
    .description(
      'import a partition into a running cluster (--cluster) or a stopped node from a file or stdin (-)',
    )
    .option('--data <dir>', 'data directory of the node')
    .addOption(clusterOption('data'))
    .hook('preAction', clusterFromEnvironment('data'))
    .option(
      '--partition <name>',
      'fail unless the export is of this partition; names the source of a copied archive',
    )
    .option('--into <name>', 'import under another partition name')
    .option('--overwrite', 'overwrite existing keys with the exported values')
    .option('--allow-expired', 'import records although retention may delete them at once')
    .option('--keep-options', "keep the target's options, instead of those in the export")
    .option('--retention', 'apply the retention in the export, even if it deletes records')
    .option('--no-retention', 'leave out the retention in the export, so that expired records stay')
    .option(
      '--backups <location>',
      "leave out the erased records that have receipts with the cluster's backups",
    )
    .secretOption()
    .configOption()
    .addHelpText(
      'after',
      '\nWith --cluster, the file can be the folder of a mirrored day: s3://bucket/partition=api/date=2026-11-24',
    )
    .action((file, options, command: Command) => {
      if (options.cluster === undefined && isS3(file ?? ''))
        command.error('an import from S3 needs --cluster');
      if (options.cluster !== undefined && MIRRORED_FILE.test(file ?? ''))
        command.error('this is one file of a mirror: name its folder instead');
      return (options.cluster ? exec : run)(async (signal) =>
        (await import('../transfer/import.ts')).runImport(file, options, signal),
      );
    });

  withCluster(program.command('mirror'))
    .description('copy partitions to Kafka or S3, and keep following them')
    .argument('<partitions>', "comma-separated names or prefixes, such as 'api*'")
    .requiredOption('--to <url>', 'kafka://host:9092/topic or s3://bucket/prefix')
    .option('--name <consumer>', 'name under which it stores its position (default: derived from --to)')
    .option(
      '--batch-wait <duration>',
      'how long a batch waits for more records (default for S3: 30s)',
      durationMs,
    )
    .option('--dead-letter <partition>', 'where to set aside records that the target can never accept')
    .option('--skip-missing', 'continue past records that were removed or corrupted before they were copied')
    .option('--tls', 'connect to Kafka over TLS')
    .addOption(
      new Option('--sasl <mechanism>', 'log in to Kafka with KAFKA_USERNAME and KAFKA_PASSWORD').choices([
        'PLAIN',
        'SCRAM-SHA-256',
        'SCRAM-SHA-512',
      ]),
    )
    .action(clusterAction(async () => (await import('../transfer/mirror.ts')).runMirror));
}

/**
 * Whether a location is meant to be in S3. A mistyped address such as `s3:/bucket` counts too, so that it is not taken
 * for a directory.
 */
function isS3(location: string): boolean {
  return /^s3:/i.test(location);
}

/**
 * Whether a location holds backups of a cluster rather than of one node. A node's backup has a top-level manifest
 * unless it is incomplete, so a `backups` or `chunks` directory is required too.
 */
function isClusterBackup(location: string): boolean {
  const has = (name: string) => existsSync(join(location, name));
  return isS3(location) || (!has('manifest.json') && (has('backups') || has('chunks')));
}
