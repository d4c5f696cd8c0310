/** Counts the datagrams that the kernel dropped because a receive buffer was full. Only Linux reports them. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const [INODE_COLUMN, DROPS_COLUMN] = [9, 12];

/**
 * Returns a function that counts the drops of the UDP sockets that are open now. It keeps its count after they close.
 */
export function kernelDropCounter(): () => number {
  const descriptors = ifAvailable(() => readdirSync('/proc/self/fd')) ?? [];
  const own = new Set(descriptors.map((fd) => ifAvailable(() => readlinkSync(`/proc/self/fd/${fd}`))));
  let drops = 0;
  return () => {
    const sockets = ['udp', 'udp6']
      .flatMap(
        (table) => ifAvailable(() => readFileSync(`/proc/self/net/${table}`, 'utf8').split('\n')) ?? [],
      )
      .map((row) => row.trim().split(/\s+/))
      .filter((columns) => own.has(`socket:[${columns[INODE_COLUMN]}]`));
    drops = Math.max(
      drops,
      sockets.reduce((sum, columns) => sum + Number(columns[DROPS_COLUMN] ?? 0), 0),
    );
    return drops;
  };
}

function ifAvailable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
