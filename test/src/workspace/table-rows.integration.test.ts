// System tests run over tables with a row for each route, method or setting. These checks find a missing row without them.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { AnyHttpRoute } from '@steppe/agent';
import { BUILT_IN_TABLES } from '@steppe/state';
import { taskFunctions } from '@steppe/template';
import { isSteppeError } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { LARGEST_WRITES } from '../../../packages/state/src/testing/largest-writes.js';
import { ENDLESS_ROUTES } from '../api/endless-routes.js';
import { handlerCases } from '../api/handler-cases.js';
import { isOpen, OPEN_ROUTES } from '../api/open-routes.js';
import { startRpcFixture, type RpcFixture } from '../api/rpc-fixture.js';
import { REFUSED_SAMPLES, rpcSamples } from '../api/rpc-samples.js';
import { documentedPaths } from '../docs/agent-api-tables.js';
import { curlSamples } from '../docs/curl-samples.js';
import { ROUTE_ROWS } from '../e2e/route-rows.js';
import { HARMLESS_SETTINGS, sendDescribed } from '../fuzz/described-api.js';
import { startDevAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';
import { isEndless, operationsOf } from '../openapi/generated-requests.js';
import { plainRequestsOf } from '../openapi/plain-requests.js';
import { PLUGIN_SCHEMA_KEYS } from '../settings/agent-schema.js';
import { DRIVER_KEYS } from '../settings/driver-keys.js';
import { NO_PROBLEMS, tableProblems } from '../settings/key-lists.js';
import { readDriverKeys } from '../settings/read-driver-keys.js';
import { CASES } from '../templates/cases.js';
import { FAILING_CASES } from '../templates/function-cases.js';
import { root } from './workspace-dirs.js';

let dev: TestAgent;
let rpc: RpcFixture;
beforeAll(async () => {
  [dev, rpc] = await Promise.all([startDevAgent({ settings: HARMLESS_SETTINGS }), startRpcFixture()]);
});
afterAll(() => Promise.all([dev.stop(), rpc.stop()]));

/** Fails with one instruction for each row that a table lacks, or has in excess. */
function expectRows(file: string, { listed, needed }: Record<'listed' | 'needed', readonly string[]>): void {
  expect(needed).not.toEqual([]);
  expect([
    ...needed.filter((row) => !listed.includes(row)).map((row) => `Add ${row} to ${file}`),
    ...listed.filter((row) => !needed.includes(row)).map((row) => `Remove ${row} from ${file}`),
  ]).toEqual([]);
}

const pathsOf = (routes: readonly { readonly path: string }[]): readonly string[] => routes.map(({ path }) => path);

describe('routes', () => {
  test('every route has a request for the built agent', () => {
    const driven = ROUTE_ROWS.map(({ path }) => path.replace(/\?.*/, ''));
    const needed = pathsOf(dev.agent.routes);
    const listed = needed.filter((path) => {
      const pattern = new RegExp(`^${path.replace(/:\w+\+?/g, '[^/]+').replace('*', '.*')}$`);
      return driven.some((each) => pattern.test(each));
    });
    expectRows('test/src/e2e/route-rows.ts', { listed, needed });
  });

  test('every route without a required permission is listed', () => {
    const needed = pathsOf(dev.agent.routes.filter(isOpen));
    expectRows('test/src/api/open-routes.ts', { listed: OPEN_ROUTES, needed });
    // A second route on a listed path needs a row of its own.
    expect(OPEN_ROUTES.toSorted()).toEqual(needed.toSorted());
  });

  test('every route whose handler decides has a case', () => {
    const routes = dev.agent.routes.filter(({ acl }) => acl?.later !== undefined && acl.requires.length === 0);
    expectRows('test/src/api/handler-cases.ts', {
      listed: Object.keys(handlerCases({ alloc: '', deployment: '', volume: '' })),
      needed: routes.map(({ methods, path }) => `${methods === 'any' ? 'GET' : methods[0]} ${path}`),
    });
  });

  test('every stream that a request without parameters opens is listed', async () => {
    const streams = operationsOf((await dev.request('/v1/openapi.json')).json()).filter(isEndless);
    const needed: string[] = [];
    for (const path of pathsOf(streams)) {
      const { ok, body } = await fetch(dev.url + path.replaceAll(/\{\w+\}/g, 'x'));
      await body?.cancel();
      if (ok) needed.push(path);
    }
    expectRows('test/src/api/endless-routes.ts', { listed: ENDLESS_ROUTES, needed });
  });

  test('other origins may read only files, allocations, variables, and statistics and metadata of nodes', async () => {
    const worker = await startWorkerAgent();
    await worker.stop();
    for (const { agent } of [rpc.server, worker]) {
      const open = pathsOf(agent.routes.filter(({ cors }) => cors === true));
      expect(open).toEqual(
        pathsOf(agent.routes).filter((path) =>
          /^\/v1\/(client\/(fs|stats|metadata|allocation)|vars?)(\/|$)/.test(path),
        ),
      );
      expect(open).toContain('/v1/client/fs/logs/:id');
    }
  });

  test('plain requests get described replies, and only expected server errors', async () => {
    const { objections, statuses } = await sendDescribed(dev, plainRequestsOf);
    const advice =
      'Correct the route or its description; a server error that Nomad has too belongs in test/src/fuzz/expected-errors.ts';
    expect(objections.map((objection) => `${objection}. ${advice}`)).toEqual([]);
    for (const status of [200, 400, 404, 500]) expect(statuses.get(status)).toBeGreaterThan(10);
  });
});

describe('routes below /v1/agent', () => {
  const file = 'docs/reference/agent-api.md';
  const page = readFileSync(join(root, file), 'utf8');
  const routes = (): readonly AnyHttpRoute[] =>
    rpc.server.agent.routes.filter(({ path }) => path.startsWith('/v1/agent/'));

  test('every path has a generated section', () => {
    expectRows(`the generated sections of ${file}`, { listed: documentedPaths(page), needed: pathsOf(routes()) });
  });

  test('every route has a sample of a successful request', () => {
    const samples = curlSamples(page).filter(({ response }) => response.status === 200);
    const hasSample = ({ path, methods }: AnyHttpRoute): boolean =>
      samples.some(
        ({ url, method }) =>
          new RegExp(`^\\$\\w+${path.replace('*', '\\w+')}(?:\\?|$)`).test(url) &&
          (methods === 'any' || methods.some((each) => each === method)),
      );
    const nameOf = ({ methods, path }: AnyHttpRoute): string => `${String(methods)} ${path}`;
    expectRows(`the samples of ${file}`, {
      listed: routes().filter(hasSample).map(nameOf),
      needed: routes().map(nameOf),
    });
  });
});

describe('RPC methods that clients may call', () => {
  const file = 'test/src/api/rpc-samples.ts';
  let samples: Readonly<Record<string, unknown>>;
  beforeAll(async () => {
    samples = await rpcSamples(rpc);
  });
  const sampled = (): RpcFixture['methods'] => rpc.clientMethods.filter(({ name }) => name in samples);

  test('every method has a schema and a sample', () => {
    expect(rpc.clientMethods.filter(({ schema }) => schema === undefined)).toEqual([]);
    expectRows(file, { listed: Object.keys(samples), needed: rpc.clientMethods.map(({ name }) => name) });
  });

  test('a schema drops unknown fields and keeps all known ones', async () => {
    for (const { name, schema } of sampled()) {
      const request = samples[name];
      const result = await schema?.['~standard'].validate(request && { ...request, unknownField: 1 });
      expect({ name, ...result }).toMatchObject({ name, value: request });
      expect(result).not.toHaveProperty('value.unknownField');
    }
  });

  test('every sample that the server refuses is listed', async () => {
    const needed: string[] = [];
    for (const method of sampled()) {
      await rpc.node.send(method, samples[method.name]).catch((error: unknown) => {
        needed.push(`${method.name}: ${isSteppeError(error) ? error.code : String(error)}`);
      });
    }
    const listed = Object.entries(REFUSED_SAMPLES).map(([name, code]) => `${name}: ${code}`);
    expectRows(`REFUSED_SAMPLES in ${file}`, { listed, needed });
  });
});

describe('settings of drivers', () => {
  test('every setting has an effect that a test observes, or is listed as unsupported', async () => {
    const file = 'test/src/settings/driver-keys.ts';
    expect({ [file]: tableProblems(DRIVER_KEYS, await readDriverKeys()) }).toEqual({ [file]: NO_PROBLEMS });
  });

  test('configuration files may have exactly the settings that the drivers read', async () => {
    expectRows('packages/config/src/schema/driver-settings.ts', {
      listed: PLUGIN_SCHEMA_KEYS.map(({ key }) => key),
      needed: (await readDriverKeys()).filter((key) => key.includes('.plugin.')),
    });
  });
});

test('every table of the state has its largest write listed', () => {
  expectRows('packages/state/src/testing/largest-writes.ts', {
    listed: Object.keys(LARGEST_WRITES),
    needed: BUILT_IN_TABLES.map(({ name }) => name),
  });
});

test('every template function has a case', () => {
  const data = { read: () => ({ state: 'pending' }) as const };
  const all = Object.keys(taskFunctions({ env: {}, data, now: () => 0, interfaces: () => [] }));
  // Nomad records the cases, and lacks the reserved names of these functions.
  const needed = all.filter((name) => !name.startsWith('steppe_'));
  const templates = [...Object.values(CASES).flat(), ...FAILING_CASES].join('');
  const called = new Set(templates.match(/(?<=\(|(?:{{|\||:=|with|range|if) )\w+/g));
  expectRows('test/src/templates/function-cases.ts', { listed: needed.filter((name) => called.has(name)), needed });
});
