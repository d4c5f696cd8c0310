/** Counts the pages in use in an LMDB file, from LMDB's statistics. All other pages are free. */
import type { Database } from 'lmdb';

const META_PAGES = 2;

interface Counted {
  readonly treeBranchPageCount: number;
  readonly treeLeafPageCount: number;
  readonly overflowPages: number;
}

/** The result of getStats(), whose fields are missing from lmdb's type declarations. */
interface Stats extends Counted {
  readonly pageSize: number;
  /** The table of tables, and the table of free pages. */
  readonly root: Counted;
  readonly free: Counted;
}

/** The size of the pages that an environment uses. `tables` must be all of its tables. */
export function bytesInUse(tables: readonly Pick<Database, 'getStats'>[]): number {
  const stats = tables.map((table) => table.getStats() as Stats);
  const [first] = stats;
  if (first === undefined) return 0;
  const pages = [first.root, first.free, ...stats].reduce(
    (sum, counted) => sum + pagesOf(counted),
    META_PAGES,
  );
  return pages * first.pageSize;
}

function pagesOf({ treeBranchPageCount, treeLeafPageCount, overflowPages }: Counted): number {
  return treeBranchPageCount + treeLeafPageCount + overflowPages;
}
