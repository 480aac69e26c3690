import { expect, test } from '@jest/globals';
import { compileAcl, parsePolicy } from '@steppe/acl';
import { TEXT } from '../openapi/json-schema.js';
import type { ApiRequest } from '../request/api-request.js';
import { decodedBody } from '../request/request-body.js';
import { defineContract } from '../routing/contracts.js';
import type { RouteContract } from '../routing/route.js';
import { MANAGEMENT } from './acl-rule.js';
import { checkedLater, namespacePermission, plainPermission, withFilters } from './permission.js';
import { permissionsOf } from './route-permissions.js';

const READ = namespacePermission('namespace of the rack', 'read-job', 'read-fs');
const WRITE = namespacePermission('namespace of the rack', 'submit-job');
const NAME_BODY = decodedBody(TEXT, String, { isOptional: true });
const RACK = defineContract({
  path: '/v1/rack',
  methods: ['PUT'],
  summary: 'Find a rack.',
  body: NAME_BODY,
  acl: withFilters(
    checkedLater(READ),
    plainPermission('NodeRead').labeled((check) => `${check} for nodes`),
  ),
});
const acl = compileAcl([parsePolicy('namespace "team" { capabilities = ["read-fs"] }')]);

const requestTo = (contract: RouteContract<undefined>): ApiRequest =>
  ({ contract, body: async () => Buffer.from('r7') }) satisfies Partial<ApiRequest> as unknown as ApiRequest;

test('a contract is described by the permissions and the body that its handler uses', async () => {
  expect(permissionsOf(RACK)).toBe(
    'NsOpAnyOf(namespace of the rack, read-job, read-fs); filtered by NodeRead for nodes',
  );
  expect(['team', 'default'].map(READ.predicate(requestTo(RACK), acl))).toEqual([true, false]);
  expect(RACK).toMatchObject({ describes: { body: TEXT, bodyIsOptional: true }, validatesOwnBody: true });
  expect(await NAME_BODY.read(requestTo(RACK))).toBe('r7');
});

test('a handler cannot use a permission or a body that its contract does not declare', async () => {
  const request = requestTo(RACK);
  const problem = `the handler of /v1/rack checks ${WRITE.label}, which its contract does not declare`;
  expect(() => WRITE.predicate(request, acl)).toThrow(problem);
  await expect(WRITE.authorize(request, 'team')).rejects.toThrow(problem);
  await expect(WRITE.allows(request, 'team')).rejects.toThrow(problem);
  await expect(decodedBody(TEXT, String).read(request)).rejects.toThrow('a body that its contract does not declare');
});

test('a built-in handler keeps its checks behind the route of an extension', () => {
  expect(WRITE.predicate(requestTo({ ...RACK, acl: MANAGEMENT }), acl)('team')).toBe(false);
});
