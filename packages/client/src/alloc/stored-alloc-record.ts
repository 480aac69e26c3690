import { JOB_WIRE, STORED_ALLOCATION_WIRE } from '@steppe/domain';
import { decodeStored, plainSchema } from '@steppe/domain/schema/internal';
import { ALLOC_RECORD, type AllocRecord } from './alloc-record.js';

/** Version of the file format. Adding a field with a default does not change it. */
export const FORMAT = 1;

/** Decodes the record of any release. @throws an `Error` that says what is wrong, without quoting the record */
export function decodeAllocRecord(value: unknown): AllocRecord {
  const { format, ...stored } = Object(value) as Readonly<Record<string, unknown>>;
  if (typeof format !== 'number') throw new Error('it is not an allocation record');
  if (format !== FORMAT) throw new Error(`its format is ${format}, and this version of Steppe supports ${FORMAT}`);
  const record = decodeStored(ALLOC_RECORD, stored, { name: 'record', required: ['tasks'] });
  const allocation = decodeStored(plainSchema(STORED_ALLOCATION_WIRE), stored['allocation'], {
    name: 'allocation',
    required: ['id', 'namespace', 'jobId', 'taskGroup', 'desiredStatus', 'clientStatus'],
  });
  const job = decodeStored(plainSchema(JOB_WIRE), stored['job'], {
    name: 'job',
    required: ['id', 'type', 'taskGroups'],
  });
  if (job.id !== allocation.jobId) throw new Error('its job does not match the allocation');
  const states = Object.values(record.tasks).map(({ state }): string | undefined => state?.state);
  if (states.some((state) => state === undefined || state === '')) throw new Error('a task lacks its state');
  const group = job.taskGroups.find(({ name }) => name === allocation.taskGroup);
  // Restoring it would fail an allocation whose tasks may be running.
  if (states.length > 0 && (group?.tasks.length ?? 0) === 0)
    throw new Error('its job lacks the tasks of the allocation');
  return { ...record, allocation, job };
}
