import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { contractsModule, EventSource, SearchContext } from '@steppe/agent/di';
import { defineContract, errorFactory, json, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { tableEvents } from '@steppe/region/internal';
import { defineResource } from '@steppe/region-api';
import { provide } from '@steppe/runtime/di';
import { defineTable } from '@steppe/state';
import { StateStore, StateTable } from '@steppe/state/di';
import { eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { secretOf, startServerAgent, startWorkerAgent, type TestAgent } from '../kit/test-agent.js';

const RACK_ERRORS = { RACK_UNKNOWN: { status: 404, text: (name: string) => `no rack ${name}` } } as const;
const RACK = { path: '/v1/rack/:name', commonParameters: true, answeredBy: LEADER_OF_REGION, acl: MANAGEMENT } as const;
const nameOf = (_query: unknown, path: Readonly<Record<string, string>>): string => path['name'] ?? '';

const RACKS_API = defineResource({
  name: 'racks',
  errors: RACK_ERRORS,
  routes: () => ({
    read: defineContract({ ...RACK, methods: ['GET'], summary: 'Read a rack.', parameters: nameOf }),
    create: defineContract({ ...RACK, methods: ['PUT'], summary: 'Create a rack.', parameters: nameOf }),
  }),
});

const RACKS = defineTable<{ name: string; createIndex: number; modifyIndex: number }>({
  name: 'racks',
  key: ({ name }) => name,
});

const racksModule = new ContainerModule(({ bind }) => {
  bind(StateTable).toConstantValue(RACKS);
  bind(EventSource).toConstantValue(tableEvents('Rack', RACKS, ({ name }) => ({ Name: name })));
  bind(SearchContext).toConstantValue({
    name: 'racks',
    table: RACKS,
    isOpen: ({ acl }) => acl.isManagement(),
    ids: (reader, prefix) => Array.from(reader.range(RACKS, { prefix }), ({ name }) => name),
  });
  provide(bind(RACKS_API.handlers), { state: StateStore }, ({ state }) => ({
    read: ({ parameters: name }) => {
      if (state.snapshot().get(RACKS, name) === undefined) throw errorFactory(RACK_ERRORS)('RACK_UNKNOWN', name);
      return json({ Name: name });
    },
    create: async ({ parameters: name }) => json((await state.transact((tx) => tx.put(RACKS, { name }))).index),
  }));
});

let server: TestAgent;
let worker: TestAgent;
let index: number;
beforeAll(async () => {
  const contracts = contractsModule([RACKS_API]);
  server = await startServerAgent({
    tokens: { reader: 'node { policy = "read" }' },
    modules: [contracts, racksModule],
  });
  const servers = [(await server.request('/v1/status/leader')).json()];
  worker = await startWorkerAgent({ tokens: {}, modules: [contracts], settings: { client: { servers } } });
  await eventually(async () => expect((await worker.request('/v1/regions')).status).toBe(200));
  index = (await worker.request('/v1/rack/r1', { method: 'PUT', token: 'root' })).json();
});
afterAll(() => Promise.all([worker.stop(), server.stop()]));

test('a worker that only has the contract forwards requests, and their errors come back', async () => {
  expect((await worker.request('/v1/rack/r1', { token: 'root' })).json()).toEqual({ Name: 'r1' });
  expect(await worker.request('/v1/rack/r2', { token: 'root' })).toMatchObject({ status: 404, text: 'no rack r2' });
  expect((await worker.request('/v1/rack/r1')).status).toBe(403);
});

test('a server without its handlers does not start', async () => {
  await expect(startServerAgent({ modules: [contractsModule([RACKS_API])] })).rejects.toMatchObject({
    code: 'AGENT_WIRING_INVALID',
    message: expect.stringContaining('the resource "racks" has no handlers'),
  });
});

test('search finds its objects, for those who may read them', async () => {
  const search = async (token: string): Promise<object> => {
    const reply = await server.request('/v1/search', { method: 'POST', token, body: '{"Prefix":"r","Context":"all"}' });
    return (reply.json() as { Matches: object }).Matches;
  };
  expect(await search('root')).toMatchObject({ racks: ['r1'] });
  expect(await search('reader')).not.toHaveProperty('racks');
});

test('its changes are in the event stream, for management tokens', async () => {
  const path = `/v1/event/stream?topic=Rack&index=${index}`;
  expect((await server.request(path, { token: 'reader' })).status).toBe(403);
  const { body } = await fetch(server.url + path, { headers: { 'X-Nomad-Token': secretOf('root') } });
  let text = '';
  for await (const chunk of body ?? []) {
    text += Buffer.from(chunk).toString();
    if (/Events.*\n/.test(text)) break;
  }
  expect(text).toContain('"Payload":{"Rack":{"Name":"r1"}},"Topic":"Rack","Type":"RackUpserted"');
});
