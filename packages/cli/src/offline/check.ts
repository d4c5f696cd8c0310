/** `mendlog check`: verifies the integrity of a stopped node's data. */

import { formatVersion } from '@mendlog/core';
import { isOpenLoss } from '@mendlog/core/repair';
import type { IntegrityFinding } from '@mendlog/storage';
import { bytesInWords, counted } from '../terminal/format-numbers.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { type FolderOptions, openStoppedNode, warn, warnOfSetAsideStores } from './stopped-node.ts';

/** Maximum number of findings to print. */
const SHOWN_MAX = 20;

/**
 * Checks a stopped node's store. Returns 1 if anything is corrupt, or a loss is not acknowledged. Opening the store
 * rebuilds a corrupt index.
 */
export async function runCheck(
  options: FolderOptions & { readonly partitions?: boolean },
  signal: AbortSignal,
): Promise<number> {
  const atOpening: string[] = [];
  await using node = await openStoppedNode({ ...options, signal }, (what) => atOpening.push(what));
  warnOfSetAsideStores(node);
  if (options.partitions === true) {
    for (const what of atOpening) warn(what);
    for (const { partition, records } of node.store.partitions())
      if (records > 0) process.stdout.write(`${partition}\n`);
    return 0;
  }
  // Find the unacknowledged losses that the node recorded earlier. Corrupt records are left out, because they are
  // counted below. The losses are listed only if opening the store reported no damage, which would appear twice.
  const earlier = node.store.losses.entries.filter(
    (loss) => isOpenLoss(loss) && loss.node === undefined && loss.cause !== 'corrupt records',
  );
  if (atOpening.length === 0)
    atOpening.push(
      ...earlier.map(
        ({ cause }) => `writes may be missing (${cause}): start the node, and see mendlog losses`,
      ),
    );
  const printer = new MessagePrinter(process.stderr);
  const { isSound, records, bytes, findings, counts } = await node.store.verify({
    signal,
    onProgress: (count) => printer.progress(`${counted(count, 'record')} checked`),
  });
  printer.clear();
  // Scripts parse these lines: keep their wording.
  const checked = `${counted(records, 'record')} of ${node.nodeId}, ${bytesInWords(bytes)}`;
  if (isSound && atOpening.length === 0) {
    process.stdout.write(`${checked}: all as written\n`);
    return 0;
  }
  const found = atOpening.length + counts.record + counts.entry + counts.index;
  const lines = [...atOpening, ...findings.map(inWords)].slice(0, SHOWN_MAX).map((text) => `  ${text}\n`);
  const more = found > lines.length ? `  and ${found - lines.length} more\n` : '';
  process.stdout.write(`${checked}: ${counted(found, 'thing')} found\n${lines.join('')}${more}`);
  for (const path of node.store.integrity.missingFiles(node.store.integrity.damagedBlocks()))
    warn(`${path} is missing or truncated on ${node.nodeId}: put it back if you have it`);
  if (counts.record > 0)
    warn(
      'if there is no other replica, restore a backup to another directory, and copy the partition from there with mendlog export and mendlog import',
    );
  return 1;
}

function inWords(finding: IntegrityFinding): string {
  switch (finding.kind) {
    case 'record': {
      const version = formatVersion(finding.version);
      return `the disk has changed record ${version} of ${finding.partition}: it comes back from another replica`;
    }
    case 'entry':
      return `the disk has changed the table of entry ${finding.arrival} of the log`;
    case 'index':
      return `the index is made anew at the next start: ${finding.what}`;
  }
}
