import type { CoreLookup } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state';
import { allocationsOfJob, deploymentsOfJob, evaluationsOfJob, readJob } from './job-rows.js';

/** Presents the indexes of the state to garbage collection. */
export const coreLookup = (reader: StateReader): CoreLookup => ({
  job: (key) => readJob(reader, key),
  allocation: (id) => reader.get(ALLOCATIONS, id),
  evaluationsOfJob: (key) => evaluationsOfJob(reader, key),
  allocationsOfJob: (key) => allocationsOfJob(reader, key),
  deploymentsOfJob: (key) => deploymentsOfJob(reader, key),
  allocationsOfEvaluation: (id) => reader.find(ALLOCATIONS, 'evaluation', id),
  allocationsOfNode: (id) => reader.find(ALLOCATIONS, 'node', id),
});
