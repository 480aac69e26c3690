import type { Evaluation } from '@steppe/domain';
import { isTerminalEvaluation, STORED_EVALUATION_WIRE } from '@steppe/domain/internal';
import { defineTable, orderedNumber } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { jobKey } from './jobs.js';

/** By id. */
export const EVALUATIONS = defineTable<Evaluation>({
  name: 'evaluations',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: schemaCodec(STORED_EVALUATION_WIRE, 'Evaluation', { sparse: true }),
  isComplete: ({ status }) => status !== '',
  indexes: {
    job: { values: ({ namespace, jobId }) => jobKey({ namespace, id: jobId }) },
    created: { values: ({ createIndex }) => orderedNumber(createIndex) },
    open: { values: (row) => (isTerminalEvaluation(row) ? undefined : 'true') },
    // The job key, a space and the status.
    openOfJob: {
      values: (row) =>
        isTerminalEvaluation(row) ? undefined : `${jobKey({ namespace: row.namespace, id: row.jobId })} ${row.status}`,
    },
  },
});
