import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { COMMANDS } from '../commands.js';
import { startScriptedAgent, type ScriptedAgent } from '../testing/scripted-agent.js';
import { kindsFor } from './agent-names.js';
import { findSteppeCandidates } from './steppe-candidates.js';

/** Closes all connections. */
const noAgent = createServer((socket) => void socket.destroy());
beforeAll(async () => {
  await new Promise<void>((resolve) => noAgent.listen(0, '127.0.0.1', resolve));
});
afterAll(() => void noAgent.close());
const addressOf = (server: Server): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

/** Candidates for the last of some words, which are separated by spaces. */
const complete = (line: string, address = addressOf(noAgent)) => {
  const words = line.split(' ');
  return findSteppeCandidates(
    { words: words.slice(0, -1), word: words.at(-1) ?? '' },
    { environment: { NOMAD_ADDR: address } },
  );
};

test.each([
  ['acl policy ', ['apply', 'delete', 'info', 'list', 'self']],
  ['job s', ['scale', 'scaling-events', 'start', 'status', 'stop']],
  ['ini', ['init']],
  ['agent', ['agent', 'agent-info']],
  ['monitor e', ['export']],
  ['-auto', ['-autocomplete-install', '-autocomplete-uninstall']],
  ['run -var-', ['-var-file']],
  ['agent -log-level=d', ['-log-level=debug']],
  ['operator scheduler set-config -scheduler-algorithm ', ['binpack', 'spread']],
  ['nonsense ', []],
  ['job nonsense ', []],
])('%j can become %j', async (line, candidates) => {
  expect(await complete(line)).toEqual(candidates);
});

describe('names', () => {
  const NODES = [
    { ID: 'aa11', Name: 'alder' },
    { ID: 'ab22', Name: 'elm' },
  ];
  let agent: ScriptedAgent;
  beforeAll(async () => {
    agent = await startScriptedAgent({
      'GET /v1/nodes': NODES,
      'GET /v1/namespaces': [{ Name: 'default' }],
      'GET /v1/jobs': ({ query }) => ({
        body: [{ ID: 'web-1' }, { ID: 'web-2' }],
        headers: query['namespace'] === 'full' ? { 'X-Nomad-NextToken': 'web-3' } : {},
      }),
      'GET /v1/agent/members': { Members: [{ Name: 'alder.global' }] },
      'GET /v1/operator/raft/configuration': { Servers: [{ ID: 'cc33', Node: 'alder.global' }] },
    });
  });
  afterAll(() => agent.stop());

  test.each([
    ['node status ', ['aa11', 'ab22']],
    ['node drain -enable a', ['aa11', 'ab22', 'alder']],
    ['node status AB', ['ab22']],
    ['namespace delete ', ['default']],
    ['server force-leave a', ['alder.global']],
    ['operator raft transfer-leadership -peer-id c', ['cc33']],
    ['status web', ['web-1', 'web-2']],
    ['monitor -server-id=', ['-server-id=alder.global']],
    ['job stop web-1 ', ['web-1', 'web-2']],
  ])('%j can become %j', async (line, candidates) => {
    expect(await complete(line, agent.address)).toEqual(candidates);
  });

  test('come from the agent and namespace of the flags', async () => {
    expect(await complete(`job status -address=${agent.address} -namespace=other w`)).toEqual(['web-1', 'web-2']);
    expect(agent.requests.at(-1)?.query).toMatchObject({ namespace: 'other', prefix: 'w' });
  });

  test('are left out if the shell could insert a beginning that names on other pages lack', async () => {
    expect(await complete('job status -namespace=full ', agent.address)).toEqual([]);
    expect(await complete('job status -namespace=full web-', agent.address)).toEqual(['web-1', 'web-2']);
  });
});

describe('an agent that accepts connections but never answers', () => {
  let server: Server;
  const sockets: Socket[] = [];
  beforeAll(async () => {
    server = createServer((socket) => void sockets.push(socket));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });

  test('has no names', async () => {
    expect(await complete('job status ', addressOf(server))).toEqual([]);
  });
});

/** Free-form values, which cannot be completed. */
const FREE =
  /^(action|address(es)?|app or job|\[namespace\/\]name|domain|ports?|arguments?|character|check|command|(\[process=\])?count|cron|duration|group|header|id|index|ip|key|method|name|name, id, address or user@host|name=value, or -|path|path or url|repository|service id|snapshot (id|name)|specification|task|token, or -|url|user@host|value|version or tag)$/;

test('the source of every argument and value is known', async () => {
  const placeholders: string[] = [];
  for (const entry of COMMANDS) {
    const { takes, flags } = await entry.load();
    placeholders.push(...Array.from(takes.matchAll(/<([^>]+)>/g), ([, name = '']) => name));
    placeholders.push(...Object.values(flags).flatMap(({ value = [] }) => value));
  }
  const unknown = placeholders.filter(
    (name) => !FREE.test(name) && !/\b(file|directory|folder)\b/.test(name) && kindsFor(name).length === 0,
  );
  expect([...new Set(unknown)]).toEqual([]);
});
