import { STORED_DEPLOYMENT_WIRE, type Deployment } from '@steppe/domain';
import { isActiveDeployment } from '@steppe/domain/internal';
import { defineTable, orderedNumber } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { jobKey } from './jobs.js';

/** By id. */
export const DEPLOYMENTS = defineTable<Deployment>({
  name: 'deployments',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: schemaCodec(STORED_DEPLOYMENT_WIRE, 'Deployment', { sparse: true }),
  isComplete: ({ jobId, status }) => jobId !== '' && status !== '',
  indexedPart: 'namedChange',
  indexes: {
    job: { values: ({ namespace, jobId }) => jobKey({ namespace, id: jobId }) },
    created: { values: ({ createIndex }) => orderedNumber(createIndex) },
    createdOfJob: {
      values: ({ namespace, jobId, createIndex, status }) =>
        (status === 'successful' ? ['all', status] : ['all']).map(
          (which) => `${jobKey({ namespace, id: jobId })} ${which} ${orderedNumber(createIndex)}`,
        ),
    },
    // All of them, and by job.
    active: {
      values: (row) =>
        isActiveDeployment(row) ? ['true', jobKey({ namespace: row.namespace, id: row.jobId })] : undefined,
    },
  },
});
