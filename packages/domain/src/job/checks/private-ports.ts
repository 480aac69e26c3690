import { goQuote } from '@steppe/values';
import type { Job } from '../job.js';
import { listedLabels, PRIVATE_PORTS_META } from '../private-ports.js';
import type { Port } from '../resources.js';
import type { TaskGroup } from '../task-group.js';

/** Nodes refuse more, such as the ports on which programs listen. These may be free for a moment, as in a restart. */
const USERS: Readonly<Record<number, string>> = { 22: 'SSH', 4646: 'the agent', 4647: 'the agent', 4648: 'the agent' };

const portsOf = ({ networks, tasks }: TaskGroup): readonly Port[] =>
  [...networks, ...tasks.flatMap(({ resources }) => resources?.networks ?? [])].flatMap((network) => [
    ...network.reservedPorts,
    ...network.dynamicPorts,
  ]);

/** A mistyped label would leave a port open. One in the job's key needs a port in only one group. */
export function privatePortProblems(group: TaskGroup, job: Job): readonly string[] {
  const labels = listedLabels(job, group);
  const isOwn = Object.hasOwn(group.meta, PRIVATE_PORTS_META);
  const groups = isOwn ? [group] : labels.length > 0 && group === firstHeir(job) ? job.taskGroups : [];
  const known = new Set(groups.flatMap(portsOf).map(({ label }) => label));
  return [
    ...(groups.length === 0 ? [] : labels.filter((label) => !known.has(label))).map(
      (label) => `names ${goQuote(label)}, which is not the label of a port of the ${isOwn ? 'group' : 'job'}`,
    ),
    ...portsOf(group)
      .filter(({ label, value }) => value in USERS && labels.includes(label))
      .map(({ label, value }) => `names ${goQuote(label)}, but port ${value} belongs to ${USERS[value]}`),
    ...group.tasks
      .filter(({ meta }) => Object.hasOwn(meta, PRIVATE_PORTS_META))
      .map(({ name }) => `has no effect in task ${name}; move it to the group`),
  ].map((problem) => `Meta key ${PRIVATE_PORTS_META} ${problem}`);
}

const firstHeir = ({ taskGroups }: Job): TaskGroup | undefined =>
  taskGroups.find(({ meta }) => !Object.hasOwn(meta, PRIVATE_PORTS_META));
