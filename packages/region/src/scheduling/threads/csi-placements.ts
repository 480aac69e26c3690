import type { CsiPlacement } from '@steppe/scheduler';
import type { StateReader } from '@steppe/state';
import { CSI_VOLUMES } from '@steppe/state/internal';

/** CSI volumes by their keys; `undefined` for deleted ones. */
export type CsiPlacements = readonly (readonly [key: string, volume: CsiPlacement | undefined])[];

/** Picks what placement needs, so that no secrets or parameters reach a thread. */
export const csiPlacements = (keys: Iterable<string>, reader: StateReader): CsiPlacements =>
  [...keys].map((key) => {
    const row = reader.get(CSI_VOLUMES, key);
    return [key, row && { pluginId: row.pluginId, topologies: row.topologies, isDeleting: row.isDeleting }];
  });
