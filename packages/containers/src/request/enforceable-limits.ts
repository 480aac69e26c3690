import type { Controller, EngineAbilities } from '../fingerprint/engine-abilities.js';
import type { Fields } from '../settings/settings-reader.js';

interface Limit {
  /** As the job calls it. */
  readonly setting: string;
  /** The fields of `HostConfig` that enforce the limit. */
  readonly fields: readonly string[];
}

const LIMITS: Readonly<Record<Controller, Limit>> = {
  memory: { setting: 'memory', fields: ['Memory', 'MemorySwap', 'MemoryReservation', 'MemorySwappiness'] },
  cpu: { setting: 'cpu', fields: ['CpuShares'] },
  quota: { setting: 'cpu_hard_limit', fields: ['CpuQuota', 'CpuPeriod'] },
  cpuset: { setting: 'cores', fields: ['CpusetCpus'] },
  pids: { setting: 'pids_limit', fields: ['PidsLimit'] },
};
/** Only root may lower the score. */
const LOWER_OOM_SCORE: Limit = { setting: 'oom_score_adj', fields: ['OomScoreAdj'] };

/** Removes the limits that an engine cannot enforce: Podman would refuse the container, and Docker drop them silently. */
export function enforceableLimits(
  limits: Fields,
  { isRootless, lacks }: EngineAbilities,
): { readonly limits: Fields; readonly warnings: readonly string[] } {
  const dropped = [
    ...lacks.map((controller) => LIMITS[controller]),
    ...(isRootless && Number(limits['OomScoreAdj']) < 0 ? [LOWER_OOM_SCORE] : []),
  ];
  const isSet = (field: string): boolean => ![undefined, '', 0].some((unset) => unset === limits[field]);
  const isUnlimited = (field: string): boolean => field === 'PidsLimit' && limits[field] === -1;
  const settings = dropped
    .filter(({ fields }) => fields.some((field) => isSet(field) && !isUnlimited(field)))
    .map(({ setting }) => setting);
  const reason = isRootless ? 'it runs rootless' : 'it lacks the cgroup controllers';
  return {
    limits: Object.fromEntries(
      Object.entries(limits).filter(([field]) => !dropped.some(({ fields }) => fields.includes(field))),
    ),
    warnings: settings.length === 0 ? [] : [`the container engine cannot enforce ${settings.join(', ')}; ${reason}`],
  };
}
