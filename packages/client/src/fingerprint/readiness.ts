import type { NodeResources, ReservedResources } from '@steppe/domain';

/** A fingerprinter that has not succeeded since the start. */
export interface FingerprintFailure {
  readonly name: string;
  readonly error: string;
  /** Whether the registration has resources that it found before the start, which may have changed since. */
  readonly hasStaleResources: boolean;
}

/** What is wrong with a node's fingerprints. */
export interface FingerprintProblem {
  readonly message: string;
  /** Whether the node stays `initializing` because of it. */
  readonly blocksPlacements: boolean;
}

/** What every allocation needs, with the built-in fingerprinter and the keys of the `client` block for it. */
const CAPACITIES = [
  { key: 'cpuShares', label: 'CPU', unit: 'MHz', source: 'cpu', total: 'cpu_total_compute', kept: 'reserved.cpu' },
  {
    key: 'memoryMb',
    label: 'memory',
    unit: 'MiB',
    source: 'memory',
    total: 'memory_total_mb',
    kept: 'reserved.memory',
  },
  { key: 'diskMb', label: 'disk space', unit: 'MiB', source: 'storage', total: 'disk_free_mb', kept: 'reserved.disk' },
] as const;

/** Describes each detected resource of which nothing is left for allocations. */
export function shortages(resources: Partial<NodeResources>, reserved: ReservedResources): readonly string[] {
  const { coreMhz = 0, disabledCores = [] } = resources;
  return CAPACITIES.flatMap(({ key, label, unit, total, kept }) => {
    const amount = resources[key];
    const ofCores = key === 'cpuShares' ? disabledCores.length * coreMhz : 0;
    const withheld = reserved[key] + ofCores;
    if (amount === undefined || amount > withheld) return [];
    if (amount <= 0) return [`no ${label} is available (client.${total} overrides the detected amount)`];
    const settings = ofCores > 0 ? `client.${kept} and the cores that tasks may not use` : `client.${kept}`;
    return [`no ${label} is left for tasks: ${withheld} of ${amount} ${unit} are withheld by ${settings}`];
  });
}

/** The built-in fingerprinters whose resource nobody has detected. */
export const missingSources = (resources: Partial<NodeResources>): readonly string[] =>
  CAPACITIES.filter(({ key }) => resources[key] === undefined).map(({ source }) => source);

/** A node is ready when its resources have been detected since its start, and some of each are left for allocations. */
export function fingerprintProblem(
  resources: Partial<NodeResources>,
  reserved: ReservedResources,
  failures: readonly FingerprintFailure[],
): FingerprintProblem | undefined {
  const missing = missingSources(resources);
  const serious = failures.filter(({ name, hasStaleResources }) => hasStaleResources || missing.includes(name));
  const reasons = serious.length > 0 ? serious.map(describe) : shortages(resources, reserved);
  if (reasons.length > 0) return { message: reasons.join('; '), blocksPlacements: true };
  return failures.length > 0 ? { message: failures.map(describe).join('; '), blocksPlacements: false } : undefined;
}

const describe = ({ name, error }: FingerprintFailure): string => `fingerprint "${name}" failed: ${error}`;
