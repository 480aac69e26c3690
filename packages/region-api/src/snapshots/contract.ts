import { defineContract, LEADER_OF_REGION, MANAGEMENT, type AclRule } from '@steppe/http';
import { RequestBody } from '@steppe/http/internal';
import { listOf, named, objectOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { SNAPSHOT_ERRORS } from './errors.js';

const SNAPSHOT = { media: 'application/x-gzip' };
/** Maximum size of a snapshot to restore, bytes; well above the commit limit of every engine. */
const MAX_SNAPSHOT_BYTES = 1_024 * 1_024 * 1_024;
export const SNAPSHOT_BODY = new RequestBody({
  shape: SNAPSHOT,
  read: async (request) => request.bodyStream({ maxBytes: MAX_SNAPSHOT_BYTES }),
});

export const SAVE_SNAPSHOT: AclRule = {
  requires: [{ check: 'OperatorOp', capability: 'snapshot-save' }],
  tokenErrors: 'plain',
};

const ROW = named('UnreadableRow', objectOf({ Key: TEXT, Reason: TEXT, Table: TEXT }));
const UNREADABLE = {
  path: '/v1/operator/state/unreadable',
  commonParameters: true,
  answeredBy: LEADER_OF_REGION,
  acl: MANAGEMENT,
} as const;

/** Snapshots of the region's state, and stored rows that cannot be decoded. */
export const SNAPSHOTS_API = defineResource({
  name: 'snapshots',
  errors: SNAPSHOT_ERRORS,
  routes: () => ({
    save: defineContract({
      path: '/v1/operator/snapshot',
      methods: ['GET'],
      summary: 'Save a snapshot of the state of the region.',
      describes: { reply: SNAPSHOT },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: SAVE_SNAPSHOT,
      revealsSecrets: true,
    }),
    restore: defineContract({
      path: '/v1/operator/snapshot',
      methods: ['PUT', 'POST'],
      summary: 'Restore the state of the region from a snapshot.',
      body: SNAPSHOT_BODY,
      describes: {},
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: MANAGEMENT,
    }),
    listUnreadable: defineContract({
      ...UNREADABLE,
      methods: ['GET'],
      summary: 'List the stored rows that cannot be read.',
      describes: { reply: listOf(ROW) },
    }),
    discardUnreadable: defineContract({
      ...UNREADABLE,
      methods: ['DELETE'],
      summary: 'Delete a stored row that cannot be read.',
      describes: {
        query: {
          table: { ...TEXT, description: 'Table of the row.' },
          key: { ...TEXT, description: 'Key of the row.' },
        },
      },
      parameters: (query) => ({ table: query.get('table'), key: query.get('key') }),
    }),
  }),
});
