import type { AgentConfig } from '@steppe/config';
import { defineContract, LEADER_OF_REGION } from '@steppe/http';
import { AUTHORITATIVE } from '@steppe/http/internal';
import { listOf, orNull, PREFIX } from '@steppe/http/schema';
import { HASH } from '../shared/hash-parameter.js';
import { aclContract, failingAclRoute, MANAGEMENT_DENIED } from './acl-contract.js';
import { aclError } from './errors.js';
import { POLICY_BODY } from './requests.js';
import { ACL_POLICY, ACL_POLICY_STUB } from './schemas.js';

/** `/v1/acl/policies` and `/v1/acl/policy/:name`. Callers can read their own policies. */
export const policyContracts = (config: AgentConfig) => ({
  listPolicies: aclContract(config, {
    path: '/v1/acl/policies',
    methods: ['GET'],
    summary: 'List policies without rules: all for management tokens, otherwise those of the caller.',
    describes: { query: PREFIX, blocks: true, reply: listOf(ACL_POLICY_STUB) },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  listOwnPolicies: defineContract({
    path: '/v1/acl/policy/self',
    methods: ['GET'],
    summary: 'List the policies of the caller without rules.',
    describes: { query: PREFIX, blocks: true, reply: orNull(listOf(ACL_POLICY_STUB)) },
    commonParameters: true,
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  readPolicy: aclContract(config, {
    path: '/v1/acl/policy/:name',
    methods: ['GET'],
    summary: 'Read a policy with its rules.',
    describes: { blocks: true, reply: ACL_POLICY },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  upsertPolicy: aclContract(config, {
    path: '/v1/acl/policy/:name',
    methods: ['PUT', 'POST'],
    summary: 'Add or replace a policy.',
    body: POLICY_BODY,
    describes: { query: HASH },
    answeredBy: AUTHORITATIVE,
    acl: MANAGEMENT_DENIED,
  }),
  deletePolicy: aclContract(config, {
    path: '/v1/acl/policy/:name',
    methods: ['DELETE'],
    summary: 'Delete a policy.',
    describes: {},
    answeredBy: AUTHORITATIVE,
    acl: MANAGEMENT_DENIED,
  }),
  policyWithoutName: failingAclRoute(
    config,
    {
      path: '/v1/acl/policy/',
      methods: ['GET', 'PUT', 'POST', 'DELETE'],
      summary: 'Report a missing policy name.',
    },
    () => aclError('ACL_POLICY_NAME_MISSING'),
  ),
});
