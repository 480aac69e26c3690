import { defineContract, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { ONLY_LEADER_OF_REGION } from '@steppe/http/internal';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { IMPORT_ERRORS } from './errors.js';
import { IMPORT_BODY, RELEASE_BODY } from './requests.js';
import { HELD_JOB, IMPORT_KIND, IMPORT_RESULT, RELEASE_RESULT } from './schemas.js';

const READ = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION, acl: MANAGEMENT } as const;
const WRITE = { ...READ, methods: ['PUT', 'POST'], answeredBy: ONLY_LEADER_OF_REGION } as const;

/** `/v1/operator/import`: objects from Nomad, and the jobs that are held. Specific to Steppe. */
export const IMPORT_API = defineResource({
  name: 'import',
  errors: IMPORT_ERRORS,
  routes: () => ({
    write: defineContract({
      ...WRITE,
      path: '/v1/operator/import',
      summary: 'Import objects of one kind from Nomad, with their IDs, secrets and history.',
      body: IMPORT_BODY,
      describes: { reply: listOf(IMPORT_RESULT) },
    }),
    listKeys: defineContract({
      ...READ,
      path: '/v1/operator/import',
      summary: 'List the keys of the imported objects of one kind that still exist; of jobs, those that are held.',
      describes: { query: { kind: { ...IMPORT_KIND, description: 'The kind of objects.' } }, reply: listOf(TEXT) },
      parameters: (query) => ({ kind: query.get('kind') }),
    }),
    listHeld: defineContract({
      ...READ,
      path: '/v1/operator/import/held',
      summary: 'List the imported jobs that wait for their release.',
      describes: { query: NAMESPACE, blocks: true, reply: listOf(HELD_JOB) },
    }),
    release: defineContract({
      ...WRITE,
      path: '/v1/operator/import/release',
      summary: 'Let held jobs run.',
      body: RELEASE_BODY,
      describes: { reply: listOf(RELEASE_RESULT) },
    }),
  }),
});
