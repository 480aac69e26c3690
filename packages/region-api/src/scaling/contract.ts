import { defineContract, LEADER_OF_REGION } from '@steppe/http';
import { inRequestedNamespace, namespacePermission, withChecks, type Permission } from '@steppe/http/internal';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { SCALING_ERRORS } from './errors.js';
import { POLICY, POLICY_STUB } from './schemas.js';

const COMMON = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

/** A caller needs both permissions, because Nomad accepts `list-jobs` with `read-job` instead of the capability. */
const orJobAccess = (placeholder: string, capability: string): readonly Permission<string>[] =>
  ['list-jobs', 'read-job'].map((other) => namespacePermission(placeholder, capability, other));

const READ = 'read-scaling-policy';
export const LIST_POLICIES = orJobAccess('namespace', 'list-scaling-policies');
export const READ_POLICY = orJobAccess('namespace of the policy', READ);

/** `/v1/scaling/…`: the scaling policies of jobs, for autoscalers. */
export const SCALING_API = defineResource({
  name: 'scaling',
  errors: SCALING_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/scaling/policies',
      summary: 'List the scaling policies of jobs.',
      describes: {
        query: { ...NAMESPACE, job: TEXT, type: TEXT },
        blocks: true,
        isPaged: true,
        reply: listOf(POLICY_STUB),
      },
      acl: inRequestedNamespace(...LIST_POLICIES),
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/scaling/policy/:id',
      summary: 'Read a scaling policy.',
      describes: { query: NAMESPACE, blocks: true, reply: POLICY },
      acl: withChecks(inRequestedNamespace(...orJobAccess('namespace', READ)), ...READ_POLICY),
    }),
  }),
});
