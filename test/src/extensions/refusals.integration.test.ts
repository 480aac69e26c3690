import { describe, expect, test } from '@jest/globals';
import { nodeHost } from '@steppe/agent';
import { composeAgent, ExpressContribution, HealthCheck, HttpRouteContribution } from '@steppe/agent/di';
import { defaultAgentConfig, devAgentConfig, diskFiles, loadAgentConfig } from '@steppe/config';
import { defineExtension, defineTable, json } from '@steppe/extension';
import { createServerAgent, startTestAgent } from '@steppe/server';
import { createWorkerAgent } from '@steppe/worker';
import express, { type Express } from 'express';
import { ContainerModule } from 'inversify';
import { ROWS } from './contribution-rows.js';

const nothing = (): undefined => undefined;

/** Composes an agent with these contributions among its `modules`. @returns its log */
async function compose(token: unknown, ...values: readonly unknown[]): Promise<string> {
  const config = devAgentConfig({ logLevel: 'warn' });
  let log = '';
  const host = { ...nodeHost(process, async () => config), writeLog: (line: string) => void (log += line) };
  const module = new ContainerModule(({ bind }) => {
    for (const value of values) bind(token as symbol).toConstantValue(value);
  });
  await createServerAgent({ config, host, modules: [module] }).stop();
  return log;
}

const routes = (...paths: readonly string[]): object => ({
  routes: paths.map((path) => ({ path, methods: ['GET'], acl: undefined, handle: () => json(1) })),
});
const method = (name: string): object => ({
  endpoints: [{ method: { kind: 'unary', name, callers: ['server'] }, handle: nothing }],
});

describe('a name means one thing', () => {
  test.each<[point: string, members: object]>([
    ['AllocationHook', { name: 'task-logs' }],
    ['Fingerprinter', { name: 'cni' }],
    ['HealthCheck', { name: 'heartbeat' }],
    ['SearchContext', { name: 'volumes' }],
    ['StatsSection', { name: 'orphaned' }],
    ['TaskDriver', { name: 'java' }],
    ['TemplateFunction', { name: 'connect' }],
    ['StateTable', defineTable({ name: 'jobs', key: () => '' })],
    ['RpcContribution', method('Upload.Read')],
    ['ReverseRpcContribution', method('CSI.Call')],
  ])('a %s with the name of a built-in one is refused', async (point, members) => {
    const row = ROWS[point];
    await expect(compose(row?.token, { ...row?.valid, ...members })).rejects.toThrow(/[Rr]ename/);
  });

  test.each([
    [['/v1/uploads'], 'route GET /v1/uploads collides with the built-in route GET /v1/uploads'],
    [['/v1/upload/:id'], 'route GET /v1/upload/:id collides with the built-in route'],
    [['/v1/event/*'], 'route GET /v1/event/* collides with the built-in route GET /v1/event/'],
    [['/v1/a/:id', '/v1/a/:name'], 'route GET /v1/a/:name collides with the route GET /v1/a/:id of modules[0]'],
  ])('the routes %j are refused', async (paths, problem) => {
    await expect(compose(HttpRouteContribution, routes(...paths))).rejects.toThrow(`modules[0]: ${problem}`);
  });

  test('routes may be more specific than others, or take what is left', async () => {
    const paths = ['/v1/job/:id/acme', '/v1/acme/*', '/v1/acme/:id', '/v1/*'];
    expect(await compose(HttpRouteContribution, routes(...paths))).not.toContain('problem=');
  });

  test.each<(app: Express) => unknown>([
    (app) => app.get('/v1/uploads', nothing),
    (app) => app.use('/v1', express.Router().put('/upload/:id', nothing)),
  ])('an Express route that the API would hide is refused: %s', async (mount) => {
    await expect(compose(ExpressContribution, { mount })).rejects.toThrow(
      /modules\[0\]: an Express route collides with the built-in route .*upload.*Rename/,
    );
  });

  test('Express routes may come before the API, or take what is left', async () => {
    const patterns = ['/:page', '/:user/:page', '/:user/jobs', '/v1/:kind/:id', '/*rest'];
    const behind = { mount: (app: Express) => app.use('/v1', nothing).get(patterns, nothing) };
    const before = { order: -1, mount: (app: Express) => app.get('/v1/uploads', nothing) };
    expect(await compose(ExpressContribution, behind, before)).not.toContain('problem=');
  });

  test('a reserved prefix gets a warning', async () => {
    const check = { ...ROWS['HealthCheck']?.valid, name: 'steppe.disk' };
    expect(await compose(HealthCheck, check)).toContain('has a prefix that is reserved');
    expect(await compose(HttpRouteContribution, routes('/v1/steppe/acme'))).toContain('has a prefix that is reserved');
  });
});

function loadBlock(strict: boolean): unknown {
  const files = {
    ...diskFiles,
    isFolder: () => false,
    readFile: () => `extension "a" { module = "a" strict = ${strict} }`,
  };
  return loadAgentConfig(
    { flags: { dev: true, config: ['a.hcl'] }, environment: {} },
    { files, interfaces: () => [], cpuCount: 1 },
  );
}

const loaded = [{ name: 'a', module: '', config: {}, modules: [] }];

test.each<[string, (strict: boolean) => unknown]>([
  ['a block', loadBlock],
  ['defineExtension', (strict) => defineExtension({ strict, setup: () => [] })],
  [
    'the settings of a program',
    (strict) => createServerAgent({ dev: true, settings: { extension: [{ name: 'a', strict }] }, extensions: loaded }),
  ],
  ['createServerAgent', (strict) => createServerAgent({ dev: true, strict })],
  ['createWorkerAgent', (strict) => createWorkerAgent({ config: defaultAgentConfig(), strict })],
  ['composeAgent', (strict) => composeAgent([], { strict })],
  [
    'startTestAgent',
    (strict) => startTestAgent({ strict, extensions: [() => Promise.reject(new Error('ends here'))] }),
  ],
])('strict may only be true in %s', async (_, use) => {
  const outcome = (strict: boolean): Promise<string> =>
    Promise.resolve(strict)
      .then(use)
      .then(() => '', String);
  expect(await outcome(true)).not.toContain('strict');
  expect(await outcome(false)).toContain(
    'strict can only be true, because the mistakes of extensions are always errors; remove it',
  );
});
