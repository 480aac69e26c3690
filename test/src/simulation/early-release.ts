import type { StateImage } from '@steppe/state';
import { PERIODIC_LAUNCHES, SCALING_POLICIES, VOLUME_CLAIMS } from '@steppe/state/internal';

/** The state as an early release has stored it: without schedules, scaling policies, and names in sticky claims. */
export function asEarlyRelease({ index, tables }: StateImage): StateImage {
  const old = new Map(tables);
  for (const { name } of [PERIODIC_LAUNCHES, SCALING_POLICIES]) old.delete(name);
  const claims = tables.get(VOLUME_CLAIMS.name);
  if (claims === undefined) return { index, tables: old };
  const rows = claims.rows.map((row) => ({
    ...row,
    value: VOLUME_CLAIMS.codec.encode({ ...VOLUME_CLAIMS.codec.decode(row.value), allocationName: undefined }),
  }));
  return { index, tables: old.set(VOLUME_CLAIMS.name, { ...claims, rows }) };
}
