import { goQuote } from '@steppe/values';
import type { Job } from './job.js';
import { cniNetworkName } from './network-mode.js';
import type { Task } from './task.js';
import type { TaskGroup } from './task-group.js';

/** A feature of a job, and a predicate for whether a job uses it. */
type Part<T> = readonly [name: string, isIn: (owner: T, job: Job) => boolean];

/** Drivers without filesystem isolation, whose tasks use the host's `resolv.conf`. */
const WITHOUT_FILES: ReadonlySet<string> = new Set(['raw_exec', 'node']);
const NETWORK_MODES: ReadonlySet<string> = new Set(['', 'host', 'none', 'bridge']);

/** A group joins only the CNI network of its first block. */
const isKnownMode = (mode: string, first: string | undefined): boolean =>
  NETWORK_MODES.has(mode) || (mode === first && cniNetworkName(mode) !== undefined);

/** Tasks start without these features. */
const LEFT_OUT_OF_GROUPS: readonly Part<TaskGroup>[] = [
  ['consul', ({ consul }) => consul !== undefined],
  [
    'dns',
    ({ networks: [network], tasks }) =>
      network?.dns !== undefined &&
      tasks.some(({ driver, config }) => WITHOUT_FILES.has(driver) && config['isolation'] !== 'sandbox'),
  ],
];
const LEFT_OUT_OF_TASKS: readonly Part<Task>[] = [
  ['consul', ({ consul }) => consul !== undefined],
  ['numa', ({ resources }) => !['none', undefined].includes(resources?.numa?.affinity)],
];

const consulBlocks = ({ consul, tasks }: TaskGroup) =>
  [consul, ...tasks.map((task) => task.consul)].filter((block) => block !== undefined);

/** A group would misbehave without these features: it would lack credentials, or be reachable by the wrong peers. */
const ESSENTIAL: readonly Part<TaskGroup>[] = [
  [
    'connect',
    ({ services, tasks }) =>
      [services, ...tasks.map((task) => task.services)].flat().some(({ connect }) => connect !== undefined),
  ],
  [
    'consul namespace',
    (group, { consulNamespace }) =>
      [consulNamespace, ...consulBlocks(group).map(({ namespace }) => namespace)].some(
        (name) => name !== '' && name !== 'default',
      ),
  ],
  ['consul partition', (group) => consulBlocks(group).some(({ partition }) => partition !== '')],
  ['network mode', ({ networks }) => networks.some(({ mode }) => !isKnownMode(mode, networks[0]?.mode))],
  ['device', ({ tasks }) => tasks.some(({ resources }) => (resources?.devices.length ?? 0) > 0)],
];

/**
 * Why no node may get new allocations of a group, as a reason for placement failures; `undefined` if Steppe supports
 * everything that the group depends on.
 */
export function unplaceableReason(job: Job, group: TaskGroup): string | undefined {
  const [part] = ESSENTIAL.find(([, isIn]) => isIn(group, job)) ?? [];
  // Devices have Nomad's wording.
  return part && (part === 'device' ? 'missing devices' : `${part} is not supported`);
}

const partsOf = <T extends { readonly name: string }>(job: Job, parts: readonly Part<T>[], owner: T, kind: string) =>
  parts.filter(([, isIn]) => isIn(owner, job)).map(([name]) => `${name} (${kind} ${goQuote(owner.name)})`);

/** The parts of a job that its tasks start without. */
export function leftOutParts(job: Job): readonly string[] {
  const placed = job.taskGroups.filter((group) => unplaceableReason(job, group) === undefined);
  return placed.flatMap((group) => [
    ...partsOf(job, LEFT_OUT_OF_GROUPS, group, 'group'),
    ...group.tasks.flatMap((task) => partsOf(job, LEFT_OUT_OF_TASKS, task, 'task')),
  ]);
}

/** The parts of a job that keep its groups from being placed. */
export const essentialParts = (job: Job): readonly string[] =>
  job.taskGroups.flatMap((group) => partsOf(job, ESSENTIAL, group, 'group'));

/** Describes the parts of a job that Steppe stores but does not support yet, and the consequences; empty if there are none. */
export function unsupportedParts(job: Job): string {
  const [leftOut, essential] = [leftOutParts(job), essentialParts(job)];
  const effects = [
    ...(leftOut.length === 0 ? [] : [`Tasks start without: ${leftOut.join(', ')}.`]),
    ...(essential.length === 0 ? [] : [`Groups cannot be placed with: ${essential.join(', ')}.`]),
  ];
  return effects.length === 0
    ? ''
    : `The job is stored in full, but uses features that Steppe does not support yet. ${effects.join(' ')}`;
}
