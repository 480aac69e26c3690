import { defineContract, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { NODE_READ, ONLY_LEADER_OF_REGION } from '@steppe/http/internal';
import { listOf } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { MACHINE_BODY } from './requests.js';
import { MACHINE } from './schemas.js';

/** Writes need a management token, because a destination decides where an operator's `ssh` logs in. */
const WRITE = { commonParameters: true, answeredBy: ONLY_LEADER_OF_REGION, acl: MANAGEMENT } as const;

/** The SSH destinations of the region's machines, for `steppe machine`. Specific to Steppe. */
export const MACHINES_API = defineResource({
  name: 'machines',
  errors: {},
  routes: () => ({
    list: defineContract({
      path: '/v1/steppe/machines',
      methods: ['GET'],
      summary: 'List the records of machines, with their SSH destinations.',
      describes: { blocks: true, reply: listOf(MACHINE) },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: NODE_READ,
    }),
    write: defineContract({
      ...WRITE,
      path: '/v1/steppe/machines',
      methods: ['PUT', 'POST'],
      summary: 'Store the record of a machine, in place of those with its server or node.',
      body: MACHINE_BODY,
      describes: {},
    }),
    delete: defineContract({
      ...WRITE,
      path: '/v1/steppe/machine/:id',
      methods: ['DELETE'],
      summary: 'Delete the record of the machine with this server ID, or else node ID.',
      describes: {},
    }),
  }),
});
