import { fillService } from './fill-service.js';
import { fillTask } from './fill-task.js';
import { blockIn, isAbsent, merged, textIn, withBlock, withEach, type DocumentBlock } from './job-document.js';

const SECOND = 1_000_000_000;
const HOUR = 3_600 * SECOND;

/** Restart defaults for batch-like jobs, by job type. */
const RESTARTS: ReadonlyMap<string, DocumentBlock> = new Map([
  ['batch', { Attempts: 3, Interval: 24 * HOUR }],
  ['sysbatch', { Attempts: 3, Interval: 24 * HOUR }],
]);
const OTHER_RESTARTS = { Attempts: 2, Interval: HOUR / 2, Delay: 15 * SECOND, Mode: 'fail' };

/** Reschedule defaults, by job type. Other types are not rescheduled. */
const RESCHEDULES: ReadonlyMap<string, DocumentBlock> = new Map([
  [
    'service',
    {
      Attempts: 0,
      Interval: 0,
      Delay: 30 * SECOND,
      DelayFunction: 'exponential',
      MaxDelay: HOUR,
      Unlimited: true,
    },
  ],
  [
    'batch',
    {
      Attempts: 1,
      Interval: 24 * HOUR,
      Delay: 5 * SECOND,
      DelayFunction: 'constant',
      MaxDelay: 0,
      Unlimited: false,
    },
  ],
]);

/** Whether jobs of this type always get rolling updates. */
export const hasUpdates = (job: DocumentBlock): boolean => ['service', 'system'].includes(textIn(job, 'Type'));

/** Defaults of a group that are not in its schema. @param job - with its effective type */
export function fillGroup(given: DocumentBlock, job: DocumentBlock): DocumentBlock {
  const type = textIn(job, 'Type');
  const restart = merged(OTHER_RESTARTS, RESTARTS.get(type), blockIn(given, 'RestartPolicy'));
  const scaling = blockIn(given, 'Scaling');
  const count = given['Count'] ?? scaling?.['Min'] ?? 1;
  const names = { job: textIn(job, 'ID'), group: textIn(given, 'Name') };
  const group = {
    ...given,
    Count: count,
    RestartPolicy: restart,
    ReschedulePolicy: inherited([job, 'Reschedule'], [given, 'ReschedulePolicy'], RESCHEDULES.get(type)),
    Update: inherited([withoutNoUpdate(job), 'Update'], [given, 'Update'], undefined),
    Migrate: inherited([job, 'Migrate'], [given, 'Migrate'], type === 'service' ? {} : undefined),
    EphemeralDisk: given['EphemeralDisk'] ?? {},
    Scaling: scaling === undefined ? null : merged({ Type: 'horizontal', Min: count }, withoutEmptyType(scaling)),
  };
  const linked = withBlock(group, 'Consul', (consul) => ({
    ...consul,
    Namespace: textIn(consul, 'Namespace') || textIn(job, 'ConsulNamespace'),
  }));
  const served = withEach(linked, 'Services', (service) => fillService(service, `${names.job}-${names.group}`));
  return withEach(served, 'Tasks', (task) =>
    fillTask(task, { restart, names, vaultNamespace: textIn(job, 'VaultNamespace') }),
  );
}

type Place = readonly [block: DocumentBlock, name: string];

/** Combines a job's block for all groups with the group's own, which takes precedence; `null` if neither exists. */
function inherited(ofJob: Place, ofGroup: Place, defaults: DocumentBlock | undefined): DocumentBlock | null {
  const blocks = [ofJob, ofGroup].map(([block, name]) => blockIn(block, name));
  return defaults === undefined && blocks.every((block) => isAbsent(block)) ? null : merged(defaults, ...blocks);
}

/** Servers store an `Update` of zeros with jobs that have no update block. Groups do not inherit it. */
function withoutNoUpdate(job: DocumentBlock): DocumentBlock {
  const update = blockIn(job, 'Update');
  return update?.['Stagger'] === 0 && update['MaxParallel'] === 0 ? { ...job, Update: null } : job;
}

/** An empty type counts as none, like a missing one. */
const withoutEmptyType = (scaling: DocumentBlock): DocumentBlock => ({
  ...scaling,
  Type: textIn(scaling, 'Type') || null,
});
