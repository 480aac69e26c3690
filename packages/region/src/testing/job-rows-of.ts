import { STORED_ALLOCATION_WIRE, type Allocation, type Evaluation } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain/internal';

const OF_JOB = { namespace: 'default', jobId: 'web' };

/** A running allocation of the job that `RegionFixture.run` registers. */
export const allocationRow = (id: string, changes: Partial<Allocation> = {}): Allocation => ({
  ...STORED_ALLOCATION_WIRE.empty,
  ...OF_JOB,
  id,
  nodeId: 'n1',
  taskGroup: 'front',
  desiredStatus: 'run',
  clientStatus: 'running',
  ...changes,
});

/** A complete evaluation of that job. */
export const evaluationRow = (id: string, changes: Partial<Evaluation> = {}): Evaluation => ({
  ...EVALUATION_WIRE.empty,
  ...OF_JOB,
  id,
  type: 'service',
  status: 'complete',
  ...changes,
});
