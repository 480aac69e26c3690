import { expect, test } from '@jest/globals';
import { ApiClient, ConnectionFailed, type ApiRequest, type ApiResponse } from '@steppe/api';
import { diagnose, type Outage } from './diagnose.js';
import { Probe } from './probe.js';

type Reply = Error | { readonly status: number; readonly body: string; readonly code?: string };

const json = (value: unknown, status = 200): Reply => ({ status, body: JSON.stringify(value) });
const health = (message: string): Reply =>
  json(
    { server: { ok: message === 'ok', message, code: message.endsWith('no quorum') ? 'NO_QUORUM' : undefined } },
    message === 'ok' ? 200 : 500,
  );
const members = (...statuses: readonly string[]): Reply =>
  json({
    Members: statuses.map((Status, index) => ({
      Name: `s${index}`,
      Status,
      Tags: { region: 'home', expect: '3', etcd_port: '4649' },
    })),
  });
const voters = (...names: readonly string[]): Reply => json({ Servers: names.map((Node) => ({ Node, Voter: true })) });

const DENIED: Reply = { status: 403, body: 'Permission denied' };
const REFUSED = new ConnectionFailed('refused');
const LATE = Object.assign(new Error('timed out'), { name: 'TimeoutError' });
const GATEWAY: Reply = { status: 502, body: '<html>Bad Gateway</html>' };
const NO_LEADER = { leader: json(''), health: health('no leader') };
const NO_PATH: Reply = { status: 500, body: 'No path to region', code: 'REGION_UNKNOWN' };
const NO_DIAL: Reply = { status: 500, body: 'rpc error: dial tcp: connection refused' };
/** By the last segment of the path. */
const HEALTHY: Readonly<Record<string, Reply>> = {
  leader: json('10.0.0.1:4647'),
  health: health('ok'),
  members: members('alive', 'alive', 'alive'),
  configuration: DENIED,
  namespaces: json([]),
};

function probeOf(replies: Readonly<Record<string, Reply>>, region = 'home') {
  const asked: string[] = [];
  const send = async ({ path }: ApiRequest): Promise<ApiResponse> => {
    const name = /(\w+)(\?|$)/.exec(path)?.[1] ?? '';
    asked.push(name);
    const reply = replies[name] ?? HEALTHY[name] ?? new Error(path);
    if (reply instanceof Error) throw reply;
    const body = (async function* () {
      yield new TextEncoder().encode(reply.body);
    })();
    return { status: reply.status, header: (key) => (key === 'x-steppe-error' ? (reply.code ?? null) : null), body };
  };
  const client = new ApiClient({ retries: 0, transport: { send, open: () => Promise.reject(REFUSED) } });
  const probe = new Probe({
    anonymous: client,
    signedIn: client,
    region,
    homeRegion: 'home',
    timeout: () => new AbortController().signal,
    onLeaderInDoubt: () => undefined,
  });
  const outage = async (doubtsLeader = false): Promise<Outage | undefined> => {
    const evidence = await probe.run(doubtsLeader);
    return evidence && diagnose(evidence, { host: 'agent:4646', region });
  };
  return { asked, outage };
}

test.each<[string, Readonly<Record<string, Reply>>]>([
  ['a healthy region', {}],
  ['one failed server of three', { members: members('alive', 'alive', 'failed') }],
  ['a single lost connection', { leader: REFUSED }],
  ['a single slow response', { leader: LATE }],
  ['a token that may read nothing', { members: DENIED, health: DENIED }],
  [
    'failed servers that no longer vote',
    { members: members('alive', 'failed', 'failed'), configuration: voters('s0') },
  ],
])('%s is no outage', async (_, replies) => {
  expect(await probeOf(replies).outage()).toBeUndefined();
});

test.each<[string, string, Readonly<Record<string, Reply>>]>([
  ['The browser cannot reach the agent', 'agent:4646', { leader: REFUSED, health: REFUSED }],
  ['The browser cannot reach the agent', 'agent:4646', { leader: GATEWAY, health: GATEWAY }],
  ['The agent is not responding', 'no response', { leader: LATE, health: LATE }],
  ['The agent cannot serve the console', 'Permission denied', { leader: DENIED, health: DENIED }],
  ['This client agent cannot reach any server', 'refused', { leader: NO_DIAL, health: health('server not enabled') }],
  [
    'The region has lost its quorum',
    '1 of 3 servers is alive, and 2 are needed. Failed: s1, s2.',
    { ...NO_LEADER, members: members('alive', 'failed', 'failed') },
  ],
  [
    'The region has lost its quorum',
    'Failed: s1, s2.',
    { ...NO_LEADER, members: members('alive', 'left'), configuration: voters('s0', 's1', 's2') },
  ],
  [
    'The region has lost its quorum',
    'no copy of the state',
    { ...NO_LEADER, health: health('the server is starting: the etcd cluster has no quorum') },
  ],
  [
    'The region has lost its quorum',
    'A majority',
    { ...NO_LEADER, members: DENIED, health: health('no leader: the etcd cluster has no quorum') },
  ],
  ['The region has lost its quorum', 'A majority', { health: health('the etcd cluster has no quorum') }],
  ['The server is starting', 'bootstrap', { ...NO_LEADER, health: health('the server is starting: bootstrap') }],
  ['The region has no leader', '3 of 3 servers appear alive', NO_LEADER],
  ['The region has no leader', 'Only 1 of the 3', { ...NO_LEADER, members: members('alive') }],
  ['The region has no leader', 'probably down', { ...NO_LEADER, members: DENIED }],
  ['The region is about to lose its quorum', 'Failed: s1, s2.', { members: members('alive', 'failed', 'failed') }],
  ['The storage of a server is failing', 'etcd is full', { health: health('etcd is full and rejects writes') }],
])('%s: %s', async (title, cause, replies) => {
  expect(await probeOf(replies).outage()).toMatchObject({ title, cause: expect.stringContaining(cause) });
});

test('tells another region from the way to it', async () => {
  const titleOf = async (replies: Readonly<Record<string, Reply>>): Promise<string | undefined> =>
    (await probeOf(replies, 'far').outage())?.title;
  const client = health('server not enabled');
  expect(await titleOf({ leader: NO_PATH })).toBe('The region far is unreachable');
  expect(await titleOf({ leader: LATE })).toBe('The region far is unreachable');
  expect(await titleOf({ leader: NO_PATH, health: client })).toBe('The region far is unreachable');
  expect(await titleOf({ leader: NO_DIAL, health: client })).toBe('This client agent cannot reach any server');
});

test('checks a leader that requests did not reach', async () => {
  const { outage } = probeOf({ namespaces: { status: 500, body: 'closed', code: 'RPC_UNREACHABLE' } });
  expect(await outage(true)).toMatchObject({ title: 'The leader is unreachable', isStale: true });
  expect(await probeOf({ namespaces: DENIED }).outage(true)).toBeUndefined();
});

test('does not repeat a request that the token may not send', async () => {
  const { outage, asked } = probeOf({ members: DENIED });
  await outage();
  await outage();
  expect(asked.filter((name) => name === 'members')).toHaveLength(1);
});
