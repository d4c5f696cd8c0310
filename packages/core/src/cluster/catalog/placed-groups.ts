/**
 * Checks incoming writes against the catalog. A replica rejects writes with FENCED if the partition is placed
 * elsewhere, its placement is being decided, or the coordinator assumes a different replication factor. The retry gets
 * a higher version and goes to the current replicas.
 */
import type { ApplyResult } from '../../ports/store.ts';
import { itemAt, type PackedGroup } from '../../protocol/packed.ts';
import { frameVersion } from '../../record/record.ts';
import type { CatalogState } from './catalog-state.ts';

export interface PlacedGroups {
  readonly taken: readonly PackedGroup[];
  readonly fenced: ApplyResult['fenced'];
}

/**
 * Splits groups of records into those that this node may store and those that it rejects. `replicas` holds the
 * replication factor that the coordinator assumes for each group; see CatalogState.isPlacedHere().
 */
export function placedGroups(
  groups: readonly PackedGroup[],
  catalog: Pick<CatalogState, 'isPlacedHere'>,
  replicas: readonly number[] = [],
): PlacedGroups {
  const isPlaced = ({ partition }: PackedGroup, index: number) =>
    catalog.isPlacedHere(partition, replicas[index]);
  if (groups.every(isPlaced)) return { taken: groups, fenced: [] };
  const refused = groups.filter((group, index) => group.ends.length > 0 && !isPlaced(group, index));
  return {
    taken: groups.filter((group) => !refused.includes(group)),
    fenced: refused.map((group) => {
      const last = itemAt(group, group.ends.length - 1);
      return { partition: group.partition, fencedTo: frameVersion(last).counter };
    }),
  };
}
