import { describe, expect, test } from '@jest/globals';
import { AgentReportStall, type StallReport } from '@steppe/agent-core/internal';
import type { Member } from '@steppe/domain';
import { empty, type Destination, type Reply } from '@steppe/http';
import type { ApiCall } from '@steppe/http/internal';
import { nodeKeyOf, type RpcIdentity } from '@steppe/rpc';
import { abortable } from '@steppe/runtime/internal';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { ReportedStalls, type StalledAgentsDeps } from './stalled-agents.js';

const ADDRESS = '10.0.0.2:4647';
const MEMBER: Member = {
  name: 'b.global',
  address: '10.0.0.2',
  port: 4648,
  status: 'failed',
  tags: { role: 'nomad', region: 'global', id: 'b', port: '4647', build: '2.0.6+steppe.0.1.0' },
  protocol: { min: 1, max: 5, current: 2 },
  delegate: { min: 2, max: 5, current: 4 },
};
const CLIENT: RpcIdentity = { role: 'client', region: 'global', id: '' };
const SERVER: RpcIdentity = { role: 'server', region: 'global', id: 'b' };
const TO_NODE: Destination = { kind: 'node', nodeId: 'n1' };
const TO_SERVER = { kind: 'server', address: ADDRESS, region: 'global' } as const;
const FRAME = { functionName: 'spin', file: 'src/spin.ts', line: 7 };
const STALLED = { code: 'AGENT_STALLED' };
const proofOf = (nodeId: string) => ({ nodeId, secretId: `secret of ${nodeId}` });
const textOf = (reply: Reply): string => (reply.kind === 'bytes' ? Buffer.from(reply.body).toString() : reply.kind);

function setUp(isAclEnabled = true) {
  const clock = new SimClock();
  let notify: (change: object) => void = () => undefined;
  const stalls = new ReportedStalls({
    region: 'global',
    isAclEnabled,
    nodeKey: (id) => (id.startsWith('n') ? nodeKeyOf(new Secret(proofOf(id).secretId)) : undefined),
    sessions: {
      onDidChange: (listener: typeof notify) => (notify = listener),
    } as unknown as StalledAgentsDeps['sessions'],
    membership: { members: () => [MEMBER] },
    peers: { alive: () => [] },
    clock,
  });
  const report = (fields: Partial<StallReport> = {}, peer = CLIENT) =>
    stalls.receive({ node: proofOf('n1'), stalledMs: 3_000, stack: [FRAME], isDebugEnabled: false, ...fields }, peer);
  /** The agent answers only when the test calls `answer`. */
  const send = (url: string, to: Destination = TO_NODE, method = 'GET') => {
    const call = { url, method, signal: new AbortController().signal } as ApiCall;
    let answer = (): void => undefined;
    const answered = new Promise<Reply>((resolve) => (answer = () => resolve(empty(200))));
    const reply = stalls.guard(call, to, (signal) => abortable(answered, signal));
    reply.catch(() => undefined);
    return { reply, answer: () => (answer(), reply) };
  };
  return { clock, stalls, report, send, connect: (nodeId: string) => notify({ nodeId, kind: 'connected' }) };
}

describe('reports', () => {
  test('a client agent can speak only for the node whose secret it has', () => {
    const { stalls, report } = setUp();
    for (const nodeId of ['n1', 'unknown', ADDRESS])
      expect(() => report({ node: { ...proofOf('n2'), nodeId } })).toThrow('Permission denied');
    report({ node: null }, { ...CLIENT, id: 'b' });
    report({ node: null }, { ...CLIENT, id: 'n1' });
    expect([stalls.isStalled('n1'), stalls.isStalled(ADDRESS)]).toEqual([false, false]);
    report();
    expect(() => report({ node: { ...proofOf('n2'), nodeId: 'n1' }, stalledMs: 0 })).toThrow('Permission denied');
    expect(stalls.causeOfSilence('n1')).toEqual({ cause: "the node's agent has been stalled for 3s" });
  });

  test('a stall ends with a last report, with a new connection, and when the reports cease', async () => {
    const { clock, stalls, report, connect } = setUp();
    for (const end of [
      async () => report({ stalledMs: 0 }),
      async () => connect('n1'),
      async () => clock.advance(3_500),
    ]) {
      report();
      expect(stalls.isStalled('n1')).toBe(true);
      await end();
      expect([stalls.isStalled('n1'), stalls.causeOfSilence('n1')]).toEqual([false, undefined]);
    }
  });

  test('a stalled server is found although gossip has declared it failed', () => {
    const { stalls, report } = setUp();
    expect(stalls.findServer('b')).toBeUndefined();
    report({ node: null }, SERVER);
    expect(['b', 'b.global', 'c'].map((id) => stalls.findServer(id))).toEqual([ADDRESS, ADDRESS, undefined]);
  });

  test('their number and size are limited', () => {
    const { stalls, report } = setUp();
    for (let i = 0; i <= 500; i += 1) report({ node: proofOf(`n${i}`) });
    expect([stalls.isStalled('n0'), stalls.isStalled('n1')]).toEqual([false, true]);
    const check = (stack: object[]) =>
      AgentReportStall.schema?.['~standard'].validate({ node: null, stalledMs: 1, stack, isDebugEnabled: false });
    expect(JSON.stringify(check([{ ...FRAME, file: 'x'.repeat(9_000) }])).length).toBeLessThan(600);
    expect(check(Array.from({ length: 66 }, () => FRAME))).toHaveProperty('issues');
  });
});

describe('requests', () => {
  test('block and goroutine get the stack, also if they were sent before the report', async () => {
    const { report, send } = setUp();
    const early = send('/v1/agent/pprof/goroutine?node_id=n1&debug=1');
    report();
    expect(textOf(await early.reply)).toMatch(/stalled for 3s[^]*spin\+0x0\tsrc\/spin\.ts:7/);
    expect(textOf(await send('/v1/agent/pprof/block?format=collapsed').reply)).toMatch(/spin.* 3000000000/);
    expect(await send('/v1/agent/pprof/block?format=html').reply).toMatchObject({
      headers: { 'Content-Security-Policy': expect.stringContaining('sandbox') },
    });
  });

  test('without ACLs, the stack needs enable_debug of the stuck agent', async () => {
    const { report, send } = setUp(false);
    report();
    await expect(send('/v1/agent/pprof/block').reply).rejects.toMatchObject(STALLED);
    report({ isDebugEnabled: true });
    expect(textOf(await send('/v1/agent/pprof/block?debug=1').reply)).toContain('spin');
  });

  test('another route never gets the stack, and a read waits four seconds for the end of the stall', async () => {
    const { clock, report, send } = setUp();
    report();
    const [lucky, ...reads] = ['/v1/metrics', '/v1/metrics?x=/v1/agent/pprof/block', '/v1/agent/pprof/blocks'].map(
      (url) => send(url),
    );
    await expect(send('/v1/agent/pprof/block', TO_NODE, 'PUT').reply).rejects.toMatchObject(STALLED);
    await clock.advance(3_000);
    report({ stalledMs: 6_000 });
    expect(await lucky?.answer()).toMatchObject({ status: 200 });
    await clock.advance(1_000);
    report({ stalledMs: 7_000 });
    for (const { reply } of reads) await expect(reply).rejects.toMatchObject(STALLED);
  });

  test('a capture and a write from before the stall continue, and so do requests for other agents', async () => {
    const { clock, report, send } = setUp();
    const sent = [send('/v1/agent/pprof/profile?seconds=30')];
    await clock.advance(5_000);
    sent.push(send('/v1/client/gc', TO_NODE, 'PUT'), send('/v1/agent/pprof/block', { kind: 'node', nodeId: 'n2' }));
    await clock.advance(5_000);
    report({ stalledMs: 5_000 });
    for (const { answer } of sent) expect(await answer()).toMatchObject({ status: 200 });
  });

  test('a stuck server is answered for only if it is the target', async () => {
    const { report, send } = setUp();
    report({ node: proofOf('n2') }, SERVER);
    const path = '/v1/agent/pprof/block?debug=1';
    for (const name of ['server_id=b', 'node_id=n2'])
      expect(textOf(await send(`${path}&${name}`, TO_SERVER).reply)).toContain('spin');
    const toLeader = { ...TO_SERVER, instead: async () => TO_SERVER };
    for (const { answer } of [send(`${path}&node_id=n1`, TO_SERVER), send('/v1/volumes?node_id=n2', toLeader, 'PUT')])
      expect(await answer()).toMatchObject({ status: 200 });
  });
});
