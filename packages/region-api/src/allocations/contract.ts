import { defineContract, LEADER_OF_REGION } from '@steppe/http';
import { checkedLater, flagParameter, inRequestedNamespace, namespacePermission } from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { READ_JOBS } from '../shared/permissions.js';
import { ALLOCATION_ERRORS } from './errors.js';
import { ALLOCATION, ALLOCATION_STOPPED, ALLOCATION_STUB } from './schemas.js';

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

export const READ_ALLOCATION = namespacePermission('namespace of the allocation', 'read-job');
export const STOP_ALLOCATION = namespacePermission('namespace of the allocation', 'alloc-lifecycle');

/** `/v1/allocations` and `/v1/allocation/…`. */
export const ALLOCATIONS_API = defineResource({
  name: 'allocations',
  errors: ALLOCATION_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/allocations',
      methods: ['GET'],
      summary: 'List allocations in order of creation.',
      describes: {
        query: { ...NAMESPACE, resources: FLAG, task_states: { ...FLAG, description: 'Default: true.' } },
        blocks: true,
        isPaged: true,
        reply: listOf(ALLOCATION_STUB),
      },
      acl: inRequestedNamespace(READ_JOBS),
      parameters: (query) => ({
        taskStates: query.get('task_states') === '' || flagParameter(query, 'task_states'),
        resources: flagParameter(query, 'resources'),
      }),
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/allocation/:id',
      methods: ['GET'],
      summary: 'Read an allocation with its job version.',
      describes: { blocks: true, reply: ALLOCATION },
      acl: checkedLater(READ_ALLOCATION),
    }),
    stop: defineContract({
      ...COMMON,
      path: '/v1/allocation/:id/stop',
      methods: ['PUT', 'POST'],
      summary: 'Stop an allocation; requires permission in its namespace.',
      describes: { query: { no_shutdown_delay: FLAG, reschedule: FLAG }, reply: ALLOCATION_STOPPED },
      acl: checkedLater(STOP_ALLOCATION),
    }),
  }),
});
