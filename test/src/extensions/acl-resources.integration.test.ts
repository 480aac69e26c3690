import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { defineRoute, json, type AclRule } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { AclResource, defineAclResource } from '@steppe/extension';
import { ContainerModule } from 'inversify';
import { startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

const invoice = defineAclResource({ name: 'invoice', capabilities: ['view', 'approve'] });

const route = (path: string, ...requires: AclRule['requires']) =>
  defineRoute({
    path,
    methods: ['GET'],
    summary: 'A test.',
    acl: { requires, tokenErrors: 'plain' },
    handle: async (request) => json(await request.allows(invoice.check('acme-1', 'approve'))),
  });

const createModule = (resources: readonly AclResource[], ...routes: ReturnType<typeof route>[]): ContainerModule =>
  new ContainerModule(({ bind }) => {
    for (const resource of resources) bind(AclResource).toConstantValue(resource);
    bind(HttpRouteContribution).toConstantValue({ routes });
  });

describe('a route', () => {
  let agent: TestAgent;
  beforeAll(async () => {
    const routes = [
      route('/v1/query', invoice.requires('view', { query: 'id' })),
      route('/v1/fixed', invoice.check('acme-1', 'approve')),
    ];
    agent = await startServerAgent({
      modules: [createModule([invoice], ...routes)],
      tokens: { reader: 'invoice "*" { capabilities = ["view"] }\ninvoice "secret" { policy = "deny" }' },
    });
  });
  afterAll(() => agent.stop());

  test.each([
    ['reader', '/v1/query?id=acme-1', 200, 'false'],
    ['root', '/v1/query?id=secret', 200, 'true'],
    ['reader', '/v1/query?id=secret', 403, 'Permission denied'],
    ['reader', '/v1/query', 400, 'invoice: the parameter "id" must be a non-empty string'],
    ['reader', '/v1/fixed', 403, 'Permission denied'],
  ])('answers %s for %s with %d', async (token, path, status, text) => {
    const reply = await agent.request(path, { token });
    expect([reply.status, reply.text.trim()]).toEqual([status, text]);
  });

  test('shows its permission in the log and in the OpenAPI document', async () => {
    await agent.request('/v1/fixed', { token: 'reader' });
    expect(agent.log.join('')).toContain('lacks ResourceOp(invoice, acme-1, approve)');
    const { text } = await agent.request('/v1/openapi.json', { token: 'root' });
    expect(text).toContain('ResourceOp(invoice, id, view)');
    expect(text).toContain('ResourceOp(invoice, acme-1, approve)');
  });
});

describe.each([
  ['server', startServerAgent],
  ['worker', startWorkerAgent],
])('a %s does not start', (_, start) => {
  test.each([
    ['a built-in block of policies has this name', createModule([{ name: 'quota', capabilities: ['x'] }])],
    ['AclResource must be an object, but is null', createModule([null as never])],
    ['share the key "invoice"', createModule([invoice, invoice])],
    [
      'the route /v1/a requires the ACL resource "invoice", which is not bound',
      createModule([], route('/v1/a', invoice.check('a', 'view'))),
    ],
    [
      'the path parameter "idd", which it does not have',
      createModule([invoice], route('/v1/a/:id', invoice.requires('view', { path: 'idd' }))),
    ],
  ])('with: %s', async (message, module) => {
    await expect(start({ modules: [module] })).rejects.toThrow(message);
  });
});

test('mistakes in a declaration neither compile nor run', () => {
  // @ts-expect-error -- no such capability
  expect(() => invoice.requires('aprove', { path: 'id' })).toThrow('did you mean "approve"?');
  // @ts-expect-error -- no such capability
  expect(() => invoice.check('a', 'veiw')).toThrow('did you mean "view"?');
  // @ts-expect-error -- two sources of the name
  expect(() => invoice.requires('view', { path: 'id', query: 'id' })).toThrow('needs either');
  // @ts-expect-error -- the shorthand lists an unknown capability
  expect(() => defineAclResource({ name: 'a', capabilities: ['view'], policies: { read: ['veiw'] } })).toThrow(
    'did you mean',
  );
});
