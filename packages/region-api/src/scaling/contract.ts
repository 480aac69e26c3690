import type { AclRule } from '@steppe/http';
import { anyOf, defineContract, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { FALLBACK, LIST, READ } from './capabilities.js';
import { SCALING_ERRORS } from './errors.js';
import { POLICY, POLICY_STUB } from './schemas.js';

const COMMON = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

const ruleFor = (capability: string): AclRule => ({
  requires: FALLBACK.map((other) => ({
    label: `NsOpAnyOf(namespace, ${capability}, ${other})`,
    of: ({ query }) => anyOf(namespaceOf(query), [capability, other]),
  })),
  tokenErrors: 'plain',
});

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
      acl: ruleFor(LIST),
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/scaling/policy/:id',
      summary: 'Read a scaling policy.',
      describes: { query: NAMESPACE, blocks: true, reply: POLICY },
      acl: ruleFor(READ),
    }),
  }),
});
