import { STORED_ALLOCATION_WIRE, type Allocation } from '@steppe/domain';
import { isClientTerminal, isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import { sharingCodec } from '../table/sharing-codec.js';
import { defineTable, orderedNumber } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { csiUseValues, csiVolumeKey } from './csi.js';
import { jobKey } from './jobs.js';

const RECURRING = ['nodeId', 'nodeName', 'jobId', 'evalId', 'deploymentId'];

/** By id. */
export const ALLOCATIONS = defineTable<Allocation>({
  name: 'allocations',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: sharingCodec(schemaCodec(STORED_ALLOCATION_WIRE, 'Allocation', { sparse: true }), RECURRING),
  isComplete: (row) => [row.nodeId, row.namespace, row.jobId, row.desiredStatus].every((field) => field !== ''),
  writeIndex: 'allocModifyIndex',
  indexedPart: 'deploymentStatus',
  indexes: {
    job: { values: ({ namespace, jobId }) => jobKey({ namespace, id: jobId }) },
    node: { values: ({ nodeId }) => nodeId },
    evaluation: { values: ({ evalId }) => evalId },
    created: { values: ({ createIndex }) => orderedNumber(createIndex) },
    // Only until their tasks have ended.
    csiVolume: {
      values: (row) =>
        isClientTerminal(row)
          ? undefined
          : row.csiClaims?.flatMap((claim) => csiUseValues(csiVolumeKey(row.namespace, claim.volumeId), claim)),
    },
    // By deployment, and only until they are stopped.
    unhealthy: {
      values: (row) =>
        row.deploymentStatus?.healthy === false && !isServerTerminal(row) ? row.deploymentId : undefined,
    },
    awaitsSuccessor: { values: (row) => (row.awaitsSuccessor && !isTerminalAllocation(row) ? 'true' : undefined) },
  },
});
