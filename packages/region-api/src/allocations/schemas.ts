import { JOB_WIRE } from '@steppe/domain';
import {
  ALLOC_METRIC_WIRE,
  ALLOCATED_RESOURCES_WIRE,
  ALLOCATION_WIRE,
  computed,
  described,
  encoderOf,
  field,
  NETWORK_WIRE,
  optionalField,
  TASK_STATE_JSON,
} from '@steppe/domain/internal';
import {
  called,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
  TIME,
  withFields,
  withoutFields,
  written,
  writtenSparsely,
  type Shape,
} from '@steppe/http/schema';
import type { AllocationProblem } from '@steppe/region/internal';
import { CLIENT_STATUS } from '../shared/statuses.js';

const NOTHING = { type: 'null' };
const MAYBE = orNull(FLAG);

const STATUSES = {
  ClientStatus: CLIENT_STATUS,
  DesiredStatus: oneOf('run', 'stop', 'evict'),
  TaskStates: orNull(mapOf(TASK_STATE_JSON)),
};

const TRANSITION = named(
  'DesiredTransition',
  objectOf(
    {},
    {
      ForceReschedule: MAYBE,
      Migrate: MAYBE,
      MigrateDisablePlacement: NOTHING,
      NoShutdownDelay: MAYBE,
      Reschedule: MAYBE,
    },
  ),
);

const NETWORKS = orNull(listOf(writtenSparsely(NETWORK_WIRE)));

/** Lists omit the fields that are always `null`. */
const ALLOCATED_RESOURCES = written(
  ALLOCATED_RESOURCES_WIRE,
  withFields(
    'AllocatedResources',
    {
      Tasks: mapOf(
        named(
          'AllocatedTaskResources',
          objectOf(
            {
              Cpu: objectOf({ CpuShares: INTEGER, ReservedCores: orNull(listOf(INTEGER)) }),
              Memory: objectOf({ MemoryMB: INTEGER, MemoryMaxMB: INTEGER }),
              Networks: NETWORKS,
            },
            { Devices: NOTHING },
          ),
        ),
      ),
    },
    { TaskLifecycles: mapOf(NOTHING) },
  ),
);

const PROBLEM = computed<AllocationProblem>('AllocationProblem')({
  LogsHelp: field(
    described(FLAG, 'Whether the task has run, so that its output may say more.'),
    (problem) => problem.logsHelp,
  ),
  Reason: field(TEXT, (problem) => problem.reason),
  Status: field(
    oneOf('failed', 'restarting', 'restarted', 'unhealthy', 'waiting', 'starting'),
    (problem) => problem.status,
  ),
  Task: field(described(TEXT, 'Empty if the problem concerns the whole allocation.'), (problem) => problem.task),
  Until: optionalField(
    described(TIME, 'When the problem is over, unless the allocation changes before.'),
    (problem) => problem.untilMs,
  ),
});
export const encodeProblem = encoderOf(PROBLEM);

export const NOT_IN_STUB: readonly string[] = [
  'AllocModifyIndex',
  'AllocStates',
  'DeploymentID',
  'Metrics',
  'NetworkStatus',
  'PreviousAllocation',
];

/** An allocation in lists. */
export const ALLOCATION_STUB = written(ALLOCATION_WIRE, (schema) =>
  withFields(
    'AllocationListStub',
    { ...STATUSES, DesiredTransition: TRANSITION, PreemptedByAllocation: TEXT },
    { AllocatedResources: orNull(ALLOCATED_RESOURCES), Problem: PROBLEM },
  )(withoutFields('', ...NOT_IN_STUB)(schema)),
);

/** Resources in the format of older clients. */
const TOTALS = named(
  'TotalResources',
  objectOf({
    CPU: INTEGER,
    Cores: INTEGER,
    Devices: NOTHING,
    DiskMB: INTEGER,
    IOPS: INTEGER,
    MemoryMB: INTEGER,
    MemoryMaxMB: INTEGER,
    NUMA: NOTHING,
    Networks: NETWORKS,
    SecretsMB: INTEGER,
  }),
);

/** Fields that every allocation has, although its JSON omits zero values. */
const ALWAYS = ['ID', 'EvalID', 'Name', 'Namespace', 'NodeID', 'JobID', 'TaskGroup', 'CreateIndex', 'ModifyIndex'];

/** An allocation without its job, as in events. */
const fullAllocation = (title: string, more: Readonly<Record<string, Shape>>) =>
  writtenSparsely(ALLOCATION_WIRE, (schema) =>
    withFields(title, STATUSES, {
      AllocatedResources: ALLOCATED_RESOURCES,
      DesiredTransition: TRANSITION,
      Metrics: written(ALLOC_METRIC_WIRE),
      Resources: TOTALS,
      SharedResources: TOTALS,
      TaskResources: mapOf(TOTALS),
      ...more,
    })(called(title, ...ALWAYS)(schema)),
  );

/** `GET /v1/allocation/:id`. */
export const ALLOCATION = fullAllocation('Allocation', {
  Job: written(JOB_WIRE),
  PortRoles: objectOf({
    OwnerID: { ...TEXT, description: 'Only in a brief list of a node: the parent of the job, or else the job.' },
    Private: listOf(TEXT),
    Services: listOf(TEXT),
  }),
  Problem: PROBLEM,
});

/** The reply to a request to stop an allocation. */
export const ALLOCATION_STOPPED = named('AllocStopResponse', objectOf({ EvalID: TEXT, Index: INTEGER }));
