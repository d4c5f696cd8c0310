/** `mendlog ship`: checks the options, runs the file or syslog shipper until it is stopped, and reports. */
import { checkPartitionName, MendlogError } from '@mendlog/core';
import { PARTLY_WRITTEN } from '../common/exit-status.ts';
import { counted } from '../terminal/format-numbers.ts';
import { warn } from '../terminal/standard-error.ts';
import { BatchWriter, type WriterOptions } from './batch-writer.ts';
import { PLACEHOLDER } from './files/partition-names.ts';
import { type FileOptions, shipFiles } from './files/ship-files.ts';
import type { SyslogOptions } from './syslog/listen-options.ts';
import { shipSyslog } from './syslog/ship-syslog.ts';

type ShipOptions = WriterOptions & FileOptions & SyslogOptions;

export async function runShip(options: ShipOptions, signal: AbortSignal): Promise<number> {
  checkOptions(options);
  await using writer = new BatchWriter(options, signal);
  const ship = options.patterns.length > 0 ? shipFiles : shipSyslog;
  const { isClean, ...counts } = await ship(options, writer, signal);
  const { written } = writer;
  warn(`${counted(written, 'record')} shipped to ${options.partition}`);
  if (options.json) process.stdout.write(`${JSON.stringify({ written, ...counts })}\n`);
  return isClean ? 0 : PARTLY_WRITTEN;
}

function checkOptions({ partition, patterns, syslog = [], tlsCert, tlsKey, tlsClientCa }: ShipOptions): void {
  const [placeholder] = partition.match(PLACEHOLDER) ?? [];
  if (syslog.length > 0 && placeholder)
    throw new MendlogError(
      'BAD_CONFIG',
      `${placeholder} stands for the name of a file, and cannot be used with --syslog`,
    );
  checkPartitionName(partition.replaceAll(PLACEHOLDER, 'x'));
  if (patterns.length > 0 && syslog.length > 0)
    throw new MendlogError('BAD_CONFIG', 'files and --syslog cannot be combined; run one shipper for each');
  if (patterns.length + syslog.length === 0 || patterns.includes(''))
    throw new MendlogError(
      'BAD_CONFIG',
      "expected files such as '/var/log/app/*.log', or --syslog tcp://127.0.0.1:5514",
    );
  if ((tlsCert ?? tlsKey ?? tlsClientCa) !== undefined && !syslog.some((url) => url.startsWith('tls:')))
    throw new MendlogError('BAD_CONFIG', 'the --tls options need a listener such as --syslog tls://:6514');
}
