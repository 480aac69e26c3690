import type { Allocation, AnyWireSchema, Job } from '@steppe/domain';
import {
  anyMap,
  decimalMap,
  flag,
  integer,
  JOB_WIRE,
  map,
  object,
  optional,
  STORED_ALLOCATION_WIRE,
  TASK_STATE_WIRE,
  text,
  wireSchema,
} from '@steppe/domain';
import { decodeStored } from '@steppe/domain/internal';
import type { AllocRecord } from './alloc-record.js';

/** Version of the file format. Adding a field with a default does not change it. */
export const FORMAT = 1;

const STOP = wireSchema({ isKill: flag(''), isFailure: flag(''), noShutdownDelay: flag('') });
const RESTARTS = wireSchema({ count: integer(''), sinceMs: integer(''), delayEndMs: integer('') });
const RESTART = wireSchema({ reason: text(''), allTasks: flag(''), isFailure: flag('') });

const TASK = wireSchema({
  state: object('', TASK_STATE_WIRE),
  handle: optional(anyMap('')),
  before: optional(anyMap('')),
  stop: object('', STOP),
  restarts: object('', RESTARTS),
});

const NETWORK = wireSchema({
  namespace: text(''),
  containerId: optional(text('')),
  address: text(''),
  hostname: text(''),
});

const RECORD: AnyWireSchema = wireSchema({
  tasks: map('', TASK),
  renewals: optional(decimalMap('')),
  network: object('', NETWORK),
  hooks: optional(anyMap('')),
  restart: object('', RESTART),
  boot: optional(text('')),
  acknowledged: text(''),
});

/** Decodes the record of any release. @throws an `Error` that says what is wrong, without quoting the record */
export function decodeAllocRecord(value: unknown): AllocRecord {
  const { format, ...stored } = Object(value) as Readonly<Record<string, unknown>>;
  if (typeof format !== 'number') throw new Error('it is not an allocation record');
  if (format !== FORMAT) throw new Error(`its format is ${format}, and this version of Steppe supports ${FORMAT}`);
  const record = decodeStored<AllocRecord>(RECORD, stored, { name: 'record', required: ['tasks'] });
  const allocation = decodeStored<Allocation>(STORED_ALLOCATION_WIRE, record.allocation, {
    name: 'allocation',
    required: ['id', 'namespace', 'jobId', 'taskGroup', 'desiredStatus', 'clientStatus'],
  });
  const job = decodeStored<Job>(JOB_WIRE, record.job, { name: 'job', required: ['id', 'type', 'taskGroups'] });
  if (job.id !== allocation.jobId) throw new Error('its job does not match the allocation');
  const states = Object.values(record.tasks).map(({ state }): string | undefined => state?.state);
  if (states.some((state) => state === undefined || state === '')) throw new Error('a task lacks its state');
  const group = job.taskGroups.find(({ name }) => name === allocation.taskGroup);
  // Restoring it would fail an allocation whose tasks may be running.
  if (states.length > 0 && (group?.tasks.length ?? 0) === 0)
    throw new Error('its job lacks the tasks of the allocation');
  return record;
}
