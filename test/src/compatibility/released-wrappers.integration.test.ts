import { expect, test } from '@jest/globals';
import { HttpRouteContribution } from '@steppe/agent/di';
import { eventually, jobSpec } from '@steppe/testing';
import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent } from '../kit/test-agent.js';
import { RELEASES, replayed, type Release } from '../upgrade/releases.js';
import { readServices, type ReleasedService } from './released-members.js';

type Token = ServiceIdentifier<object>;

/** This package does not depend on all others. */
const load = (entry: string): Promise<Record<string, Token | undefined>> =>
  import(entry).catch(() => import(entry.replace(/^@steppe\/([\w-]+)(.*)/, '../../../packages/$1/src$2/index.ts')));

async function servicesOf(release?: Release) {
  const services = new Map<Token, ReleasedService>();
  for (const service of readServices(release)) {
    if (/^@steppe\/(api|cli|command-line|hcl|template)\b|\/(testing|simulation|browser)$/.test(service.entry)) continue;
    const token = (await load(service.entry))[service.name];
    // An entry that the release did not have yet has the members of a later one.
    const known = token && services.get(token);
    if (token !== undefined && (!known || known.members.length > service.members.length)) services.set(token, service);
  }
  return services;
}

const today = await servicesOf();

test('the agent knows the required members of interfaces as they are declared', async () => {
  const source = '../../../packages/agent-core/src/di/wiring/service-members.ts';
  const { requiredMembers } = (await import(source)) as { requiredMembers: (token: Token) => string[] | undefined };
  const listed = [...today].filter(
    ([token, { name }]) => typeof token === 'symbol' && !name.startsWith('Default') && requiredMembers(token),
  );
  expect(listed.length).toBeGreaterThan(30);
  for (const [token, { name, members }] of listed) {
    const declared = members.filter(({ isOptional }) => !isOptional).map((member) => member.name);
    expect([name, new Set(requiredMembers(token))]).toEqual([name, new Set(declared)]);
  }
});

/** Delegates exactly these members, as a wrapper in JavaScript does. */
function wrap(inner: object, { members }: ReleasedService): object {
  const wrapper = {};
  for (const { name } of members.filter((member) => member.name in inner)) {
    const get = () => {
      const value: unknown = Reflect.get(inner, name);
      return typeof value === 'function' && Object.keys(value).length === 0 ? value.bind(inner) : value;
    };
    Object.defineProperty(wrapper, name, { get, enumerable: true, configurable: true });
  }
  return Object.freeze(wrapper);
}

test.each(
  replayed(RELEASES).flatMap((release) => (['onActivation', 'rebind'] as const).map((way) => [release, way] as const)),
)('an agent works if every service has a wrapper of %s, from %s', async (release, way) => {
  const services = await servicesOf(release);
  const lacking = new Set<string>();
  const wrapped = new Set<string>();
  const check = (token: Token, service: object) => {
    const { name = '', members = [] } = today.get(token) ?? {};
    wrapped.add(name);
    // The agent asks no more of these than of any `TaskDriver`.
    if (/^Default\w+Driver$/.test(name)) return service;
    for (const member of members)
      if (!member.isOptional && !(member.name in service)) lacking.add(`${name}.${member.name}`);
    return service;
  };
  const module = new ContainerModule(({ bind, isBound, onActivation, rebind }) => {
    for (const [token, service] of services) {
      if (!isBound(token)) continue;
      const [builtIn] = [...services].find(([, { name }]) => name === `Default${service.name}`) ?? [];
      if (way === 'onActivation') {
        onActivation(token, (_, inner) => wrap(inner, service));
        onActivation(token, (_, result) => check(token, result));
      } else if (builtIn !== undefined) {
        rebind(token).toDynamicValue((context) => wrap(context.get(builtIn), service));
        bind(HttpRouteContribution).toDynamicValue((context) => check(token, context.get(token)) && { routes: [] });
      }
    }
  });
  const starting = startDevAgent({
    modules: way === 'rebind' ? [module, realTasksModule] : [realTasksModule, module],
    tokens: {},
    strict: false,
  });
  await starting.catch(() => undefined);
  // Make such a member optional, or add its service to `GROWN_SERVICES`.
  expect([...lacking]).toEqual([]);
  const agent = await starting;
  try {
    expect([...wrapped]).toEqual(expect.arrayContaining(way === 'rebind' ? ['StateStore'] : ['EvalBroker', 'Random']));
    const request = (path: string, init = {}) => agent.request(`/v1/${path}`, { token: 'root', ...init });
    const Job = jobSpec('one', { job: { Type: 'batch' }, task: { Config: { command: 'true' } } });
    expect(await request('jobs', { method: 'PUT', body: JSON.stringify({ Job }) })).toMatchObject({ status: 200 });
    await eventually(async () =>
      expect((await request('job/one/allocations')).json()).toMatchObject([{ ClientStatus: 'complete' }]),
    );
    for (const path of ['agent/health', 'agent/self', 'agent/members', 'client/metadata', 'metrics', 'nodes', 'vars'])
      expect([path, (await request(path)).status]).toEqual([path, 200]);
  } finally {
    await agent.stop();
  }
  expect(agent.log.filter((line) => line.includes('[ERROR]'))).toEqual([]);
});
