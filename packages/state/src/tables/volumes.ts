import type { StoredVolume } from '@steppe/domain';
import { STORED_VOLUME_CLAIM_WIRE, type VolumeClaim } from '@steppe/domain/internal';
import { STORED_VOLUME } from '@steppe/domain/schema/internal';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { jobKey } from './jobs.js';

/** Volumes that were created through the API, by id. */
export const HOST_VOLUMES = defineTable<StoredVolume>({
  name: 'host_volumes',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: checkedJsonCodec(STORED_VOLUME, ['name', 'nodeId', 'step']),
  indexes: { node: { values: ({ nodeId }) => nodeId }, name: { values: ({ name }) => name } },
});

/** Claims of task groups on sticky volumes, by id. There is one row per group and volume, with the name that uses it. */
export const VOLUME_CLAIMS = defineTable<VolumeClaim & { readonly allocationName?: string | undefined }>({
  name: 'volume_claims',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: schemaCodec(STORED_VOLUME_CLAIM_WIRE, 'VolumeClaim'),
  indexes: {
    job: { values: ({ namespace, jobId }) => jobKey({ namespace, id: jobId }) },
    volume: { values: ({ volumeId }) => volumeId },
  },
});
