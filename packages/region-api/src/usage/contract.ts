import { USAGE_HISTORY } from '@steppe/agent-core/internal';
import { defineContract, inNamespace, type Query } from '@steppe/http';
import { inRequestedNamespace, NODE_READ, ONLY_LEADER_OF_REGION } from '@steppe/http/internal';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { READ_JOBS } from '../shared/permissions.js';
import { USAGE_ERRORS, usageError } from './errors.js';
import { JOB_USAGE, NODE_USAGE } from './schemas.js';

const MAX_IDS = 100;
/** Only the leader gets the reports of nodes. */
const COMMON = { methods: ['GET'], commonParameters: true, answeredBy: ONLY_LEADER_OF_REGION } as const;
const IDS = { id: { ...listOf(TEXT), description: `Only the rows with these IDs, at most ${MAX_IDS}.` } };

/** @throws USAGE_IDS_TOO_MANY */
function selection(query: Query): { readonly ids: readonly string[] } {
  const ids = query.all('id');
  if (ids.length > MAX_IDS) throw usageError('USAGE_IDS_TOO_MANY', MAX_IDS, ids.length);
  return { ids };
}

/** The CPU and memory usage of the region, its nodes and its jobs. */
export const USAGE_API = defineResource({
  name: 'usage',
  errors: USAGE_ERRORS,
  routes: () => ({
    regionHistory: defineContract({
      ...COMMON,
      path: '/v1/usage/history',
      summary: 'Read the CPU and memory usage of the region during the last hour.',
      describes: { reply: USAGE_HISTORY },
      acl: NODE_READ,
    }),
    jobHistory: defineContract({
      ...COMMON,
      path: '/v1/job/:id+/usage/history',
      summary: 'Read the CPU and memory usage of a job and its children during the last hour.',
      describes: { query: NAMESPACE, reply: USAGE_HISTORY },
      acl: inNamespace('read-job'),
    }),
    listNodes: defineContract({
      ...COMMON,
      path: '/v1/nodes/usage',
      summary: 'List nodes with their current CPU and memory usage.',
      describes: { query: IDS, isPaged: true, reply: listOf(NODE_USAGE) },
      acl: NODE_READ,
      parameters: selection,
    }),
    listJobs: defineContract({
      ...COMMON,
      path: '/v1/jobs/usage',
      summary: 'List jobs with their current CPU and memory usage.',
      describes: { query: { ...NAMESPACE, ...IDS }, isPaged: true, reply: listOf(JOB_USAGE) },
      acl: inRequestedNamespace(READ_JOBS),
      parameters: selection,
    }),
  }),
});
