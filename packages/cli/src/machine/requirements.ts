import { PROGRAMS_DIR, type Problem } from '@steppe/setup/internal';
import { compareVersionTexts, formatBytes } from '@steppe/values/internal';
import type { MachineFacts } from './machine-facts.js';

const PLATFORMS: ReadonlyMap<string, string> = new Map([
  ['Linux x86_64', 'linux-x64'],
  ['Linux aarch64', 'linux-arm64'],
]);
const MIN_GLIBC = '2.28';
/** The disk space for one version: Steppe, and Node.js both as an archive and unpacked. */
const VERSION_BYTES = 256 * 2 ** 20;

type Uses = { readonly [Use in 'etcd' | 'tasks' | 'firewall']?: boolean };

/** The programs and files that Steppe needs. An entry with `only` applies only to machines with that use. */
const REQUIREMENTS: readonly (readonly [name: string, debian: string, purpose: string, only?: keyof Uses])[] = [
  ['tar', 'tar', 'to unpack Steppe'],
  ['gzip', 'gzip', 'to unpack Steppe'],
  ['flock', 'util-linux', 'to install Steppe'],
  ['useradd', 'passwd', 'to create the user steppe'],
  ['libstdc++.so.6', 'libstdc++6', 'for Node.js'],
  ['libatomic.so.1', 'libatomic1', 'for Node.js'],
  ['/bin/kill', 'procps', 'to reload an agent'],
  ['etcd', 'etcd-server', 'in version 3.4 or newer, to store the state', 'etcd'],
  ['ca-certificates', 'ca-certificates', 'for the HTTPS requests of tasks', 'tasks'],
  ['mount', 'mount', 'for the sandbox', 'tasks'],
  ['pivot_root', 'util-linux-extra', 'from util-linux, for the sandbox', 'tasks'],
  ['ip', 'iproute2', 'from iproute2, for the networks of tasks', 'tasks'],
  ['nft', 'nftables', 'from nftables, for the networks of tasks', 'tasks'],
  ['ip', 'iproute2', 'from iproute2, for -close-ports', 'firewall'],
  ['nft', 'nftables', 'from nftables, for -close-ports', 'firewall'],
];

/** Returns the platform as the archives of Node.js name it, or an empty string if it is not supported. */
export const platformOf = ({ kernel }: MachineFacts): string => PLATFORMS.get(kernel) ?? '';

export const isOlderGlibc = ({ glibc }: MachineFacts, version: string): boolean =>
  compareVersionTexts(glibc, version) < 0;

/** Finds the reasons why a machine's disk cannot take another version. */
export function findDiskProblems(destination: string, { lacks, freeBytes }: MachineFacts): readonly Problem[] {
  const place = `The file system of ${PROGRAMS_DIR} on ${destination}`;
  if (lacks.has('programs-directory'))
    return [{ cause: `${place} is read-only, or has the option noexec.`, remedy: 'Mount another one at that path.' }];
  const cause = `${place} has ${formatBytes(freeBytes)} free, and a version needs ${formatBytes(VERSION_BYTES)}.`;
  return freeBytes < VERSION_BYTES ? [{ cause, remedy: 'Make room, or let the file system grow.' }] : [];
}

/**
 * Lists the Debian packages that must be installed.
 * @throws an `Error` that names every requirement that cannot be installed
 */
export function missingPackages(destination: string, facts: MachineFacts, uses: Uses): readonly string[] {
  const { lacks, kernel, system } = facts;
  const missing = REQUIREMENTS.filter(([name, , , only]) => lacks.has(name) && (only === undefined || uses[only]));
  const unfit = [
    ...(platformOf(facts) === '' ? [`Linux on x86-64 or arm64; it has ${kernel}`] : []),
    ...(isOlderGlibc(facts, MIN_GLIBC) ? [`glibc ${MIN_GLIBC} or newer, for the official Node.js`] : []),
    ...(lacks.has('systemd') ? ['a running systemd'] : []),
  ];
  const all = [...unfit, ...(lacks.has('debian') ? missing.map(([name, , purpose]) => `${name}, ${purpose}`) : [])];
  // restic is installed in a separate step, which is allowed to fail.
  const pending = facts.pendingPackages.filter((name) => name !== 'restic');
  if (all.length === 0) return [...new Set([...pending, ...missing.map(([, debian]) => debian)])];
  const remedy =
    unfit.length > 0
      ? 'Install Node.js and Steppe there yourself, and run `steppe init`, `steppe join` or `steppe upgrade`.'
      : 'Install these with its package manager, and repeat this command.';
  throw new Error(
    `Nothing was changed, because ${destination} (${system}) lacks:\n  - ${all.join('\n  - ')}\n${remedy}`,
  );
}
