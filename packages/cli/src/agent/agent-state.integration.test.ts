import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';

const METRICS = { Counters: [], Gauges: [{ Name: 'nomad.up', Value: 1 }], Timestamp: 'now' };
const EVAL = '1c0c1b6a-0000-4000-8000-000000000001';
let agent: ScriptedAgent;
beforeAll(async () => {
  agent = await startScriptedAgent({
    'GET /v1/agent/self': { stats: { raft: { num_peers: '2' } } },
    'GET /v1/metrics': ({ query }) => ({ body: query['format'] === 'prometheus' ? 'nomad_up 1\n' : METRICS }),
    'GET /v1/client/metadata': { Meta: { a: '1', b: '2' }, Dynamic: { b: '2' }, Static: { a: '1', b: '3' } },
    'GET /v1/plugins': [],
    'GET /v1/namespace/team': { Name: 'team', Description: '' },
    'GET /v1/evaluations': [{ ID: EVAL }],
    'GET /v1/evaluations/count': { Count: 2 },
    'DELETE /v1/evaluations': ({ body }) => ({ body: { Count: 'Filter' in (body as object) ? 2 : 1 } }),
  });
});
afterAll(() => agent.stop());

test.each([
  ['operator metrics', [], `${JSON.stringify(METRICS)}\n`],
  ['operator metrics', ['-pretty'], `${JSON.stringify(METRICS, undefined, 4)}\n`],
  ['operator metrics', ['-format=prometheus'], 'nomad_up 1\n'],
  ['operator metrics', ['-t={{.Timestamp}}'], 'now\n'],
  ['node meta read', [], 'All Meta\na = 1\nb = 2\n\nDynamic Meta\nb = 2\n\nStatic Meta\na = 1\nb = 3\n'],
  ['namespace inspect', ['-t={{.Name}}', 'team'], 'team\n'],
  ['check', ['-min-peers=2'], ''],
  ['eval delete', ['1c0'], 'Successfully deleted 1 evaluation\n'],
  ['eval delete', ['-yes', '-filter=x'], 'Successfully deleted 2 evaluations\n'],
  ['eval delete', ['-filter=x'], 'Are you sure you want to delete 2 evaluations? [y/N] Cancelled.\n'],
])('%s %j', async (words, args, out) => {
  expect(await agent.run(words, args)).toEqual({ code: 0, out, error: '' });
});

describe('operator metrics of another agent', () => {
  const NODE = '5d0c1b6a-0000-4000-8000-000000000002';

  test.each([
    [['-node-id=5d0c'], `node_id=${NODE}`],
    [['-server-id=leader'], 'server_id=leader'],
    [['-format=prometheus', '-node-id=5d0c'], `format=prometheus&node_id=${NODE}`],
    [['-node-id='], 'node_id='],
  ])('%j asks for %s', async (args, query) => {
    const server = await startScriptedAgent({ 'GET /v1/nodes': [{ ID: NODE }], 'GET /v1/metrics': METRICS });
    const { code } = await server.run('operator metrics', args);
    await server.stop();
    expect([code, server.seen().at(-1)]).toEqual([0, `GET /v1/metrics?${query}`]);
  });

  test('refuses two agents', async () => {
    expect(await agent.run('operator metrics', ['-node-id=5d0c', '-server-id=leader'])).toMatchObject({
      code: 1,
      error: expect.stringContaining('-node-id cannot be combined with -server-id'),
    });
  });
});

test('a list without plugins is only a title', async () => {
  const result = { code: 0, out: 'Container Storage Interface\n', error: 'No CSI plugins\n' };
  expect(await agent.run('plugin status')).toEqual(result);
});

describe('check', () => {
  test('exits with 2 if an agent knows too few servers, or does not answer', async () => {
    const out = 'known peers: 2, is less than expected number of peers: 3\n';
    expect(await agent.run('check', ['-min-peers=3'])).toEqual({ code: 2, out, error: '' });
    const silent = await startScriptedAgent({});
    const answer = await silent.run('check');
    await silent.stop();
    expect(answer.code).toBe(2);
    expect(answer.out).toMatch(
      /^unable to query agent info: failed querying self endpoint: Unexpected response code: 404/,
    );
  });
});

describe('operator client-state', () => {
  const directory = createTempDirectory();

  test.each(['', 'client', 'client/allocs'])('finds the records from %j', async (below) => {
    mkdirSync(join(directory, 'client/allocs'), { recursive: true });
    writeFileSync(join(directory, 'client/allocs/x.json'), '{"tasks":{}}');
    const { out } = await runInMemory(['operator', 'client-state', join(directory, below)]);
    expect(JSON.parse(out)).toEqual([{ tasks: {} }]);
  });

  test('names a directory that does not exist', async () => {
    const error = 'Error reading the client state in /no/such: no such file or directory\n';
    expect(await runInMemory(['operator', 'client-state', '/no/such'])).toEqual({ code: 1, out: '', error });
  });
});
