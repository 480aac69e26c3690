import { afterEach, describe, expect, test } from '@jest/globals';
import { ErrorTable, HttpRouteContribution } from '@steppe/agent/di';
import { withSettings, type Layer } from '@steppe/config';
import { JobAdmission } from '@steppe/extension';
import { eventually, jobSpec } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { finished, steppe } from '../kit/programs.js';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';

const TIGHT: Layer = { limits: { httpMaxActiveRequests: 1, httpMaxQueuedRequests: 0, httpMaxQueueTimeMs: 100 } };
const TOKENS = { team: 'namespace "*" { policy = "write" }' };
const TEAM = secretOf('accessor of team');

let agent: TestAgent;
let hold: { released: Promise<void>; release: () => void };
let admitted: string[];
let busy: NodeJS.Immediate | undefined;
afterEach(async () => {
  clearImmediate(busy);
  hold.release();
  await agent.stop();
});

/** An idle server would let all requests start. */
function keepBusy(): void {
  const turn = (): void => void (busy = setImmediate(turn));
  turn();
}

/** Starts a busy server on which the registrations of jobs named `held-…` wait until `hold` is released. */
async function start(settings: Layer, tokens?: typeof TOKENS, ...modules: ContainerModule[]): Promise<void> {
  let release = (): void => undefined;
  hold = { released: new Promise((resolve) => (release = resolve)), release };
  admitted = [];
  const holding = new ContainerModule(({ bind }) => {
    bind(JobAdmission).toConstantValue({
      name: 'holding',
      timeoutMs: 120_000,
      admit: async ({ job }) => {
        admitted.push(job.id);
        if (job.id.startsWith('held')) await hold.released;
        return undefined;
      },
    });
  });
  const readConfig = async () => withSettings(agent.config, { limits: { httpMaxActiveRequests: 0 } });
  agent = await startServerAgent({ settings, modules: [holding, ...modules], readConfig, ...(tokens && { tokens }) });
  keepBusy();
}

const register = (id: string, init: RequestInit & { token?: string } = {}) =>
  agent.request('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job: jobSpec(id) }), ...init });

/** Sends registrations until one is refused. */
async function flood(init: { token?: string } = {}) {
  const replies = new Map<string, ReturnType<typeof register>>();
  const refusals: Awaited<ReturnType<typeof register>>[] = [];
  await eventually(() => {
    for (let left = 3; left > 0; left -= 1) {
      const id = `held-${replies.size}`;
      const reply = register(id, init);
      replies.set(id, reply);
      void reply.then((each) => each.status === 429 && refusals.push(each));
    }
    expect(refusals).not.toEqual([]);
  });
  return { replies, refusal: refusals[0] };
}

describe('a token that floods a server', () => {
  test('is refused before any effect, is named, and does not hinder an operator', async () => {
    await start(TIGHT, TOKENS);
    const { replies, refusal } = await flood({ token: 'team' });
    expect([refusal?.headers.get('Retry-After'), refusal?.headers.get('X-Steppe-Error')]).toEqual(['1', 'SERVER_BUSY']);
    expect((await register('of-operator', { token: 'root' })).status).toBe(200);
    expect((await agent.request('/v1/jobs', { token: 'team' })).status).toBe(200);
    const health = await agent.request('/v1/agent/health');
    const message = expect.stringMatching(`has refused \\d+ requests .* came from token:${TEAM}$`);
    expect([health.status, health.json()]).toEqual([200, { server: { ok: true, code: 'OVERLOADED', message } }]);
    expect(JSON.stringify(agent.metrics?.cumulative())).toMatch(
      new RegExp(`requests_refused_by_caller.*token:${TEAM}`),
    );
    clearImmediate(busy);
    const doctor = await finished(steppe('doctor', `-address=${agent.url}`, `-token=${secretOf('root')}`));
    expect(doctor.text.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(`token:${TEAM}.*Slow down or stop that caller`));

    hold.release();
    const accepted = ['of-operator'];
    for (const [id, reply] of replies) if ((await reply).status === 200) accepted.push(id);
    const stored: { ID: string }[] = (await agent.request('/v1/jobs', { token: 'root' })).json();
    expect(stored.map(({ ID }) => ID).toSorted()).toEqual(accepted.toSorted());
  });

  test('is served again when a reload sets http_max_active_requests to 0', async () => {
    await start(TIGHT);
    const { replies } = await flood();
    expect((await agent.request('/v1/agent/reload', { method: 'PUT' })).status).toBe(200);
    const later = Array.from({ length: 30 }, (_, index) => register(`held-later-${index}`));
    await eventually(() => expect(admitted.filter((id) => id.includes('later'))).toHaveLength(30));
    hold.release();
    expect(new Set((await Promise.all(later)).map(({ status }) => status))).toEqual(new Set([200]));
    await Promise.all(replies.values());
  });
});

test('without ACLs, a flood is named by its address', async () => {
  await start(TIGHT);
  const { replies } = await flood();
  expect((await agent.request('/v1/agent/health')).text).toContain('came from address:127.0.0.1');
  hold.release();
  await Promise.all(replies.values());
});

test("an extension's own error with the code of a refusal keeps its reply", async () => {
  const own = new ContainerModule(({ bind }) => {
    const handle = () => Promise.reject(new SteppeError({ code: 'SERVER_BUSY' }, 'busy'));
    bind(ErrorTable).toConstantValue({ SERVER_BUSY: { status: 503, text: 'busy' } });
    bind(HttpRouteContribution).toConstantValue({
      routes: [{ path: '/v1/own', methods: ['GET'], summary: 'Fail.', acl: undefined, handle }],
    });
  });
  await start({}, undefined, own);
  const { status, headers } = await agent.request('/v1/own');
  expect([status, headers.get('Retry-After')]).toEqual([503, null]);
});

test('a burst waits, and deleting its token ends it', async () => {
  await start({ limits: { httpMaxActiveRequests: 1, httpMaxQueueTimeMs: 100 } }, TOKENS);
  const replies = Array.from({ length: 40 }, (_, index) => register(`held-${index}`, { token: 'team' }));
  await eventually(() => expect(admitted.length).toBeGreaterThan(0));
  replies.push(register('held-late', { token: 'team' }));
  expect((await agent.request(`/v1/acl/token/${TEAM}`, { method: 'DELETE', token: 'root' })).status).toBe(200);
  hold.release();
  const statuses = (await Promise.all(replies)).map(({ status }) => status);
  expect([statuses.includes(429), statuses.at(-1), admitted.includes('held-late')]).toEqual([false, 403, false]);
});

test('the request of a caller that has left is not executed', async () => {
  await start({ logLevel: 'DEBUG', limits: { httpMaxActiveRequests: 1 } });
  const replies = Array.from({ length: 40 }, (_, index) => register(`held-${index}`));
  await eventually(() => expect(admitted.length).toBeGreaterThan(0));
  const leaving = request(`${agent.url}/v1/jobs?left=1`, { method: 'PUT', agent: false }).on('error', () => undefined);
  await once(leaving.end(JSON.stringify({ Job: jobSpec('left') })), 'finish');
  leaving.destroy();
  await eventually(() => expect(JSON.stringify(agent.log)).toContain('left=1'));
  hold.release();
  await Promise.all([...replies, register('last')]);
  expect(admitted).not.toContain('left');
});

test('an idle server starts all requests, however long they take', async () => {
  await start({ limits: { httpMaxActiveRequests: 1 } });
  clearImmediate(busy);
  const replies = Array.from({ length: 40 }, (_, index) => register(`held-${index}`));
  await eventually(() => expect(admitted).toHaveLength(40));
  hold.release();
  await Promise.all(replies);
});

test('slow uploads and blocking queries use no turn', async () => {
  await start(TIGHT);
  const body = JSON.stringify({ Job: jobSpec('slow') });
  const uploads = Array.from({ length: 20 }, () => request(`${agent.url}/v1/jobs`, { method: 'PUT', agent: false }));
  for (const upload of uploads) upload.write(body.slice(0, 10));
  const index = (await register('first')).headers.get('X-Nomad-Index');
  const queries = Array.from({ length: 20 }, () => agent.request(`/v1/job/second?index=${index}`));
  expect((await agent.request('/v1/jobs')).status).toBe(200);
  expect((await register('second')).status).toBe(200);
  expect(new Set((await Promise.all(queries)).map(({ status }) => status))).toEqual(new Set([200]));
  const [first, ...others] = uploads;
  for (const upload of others) upload.on('error', () => undefined).destroy();
  const [reply] = (await once(first!.end(body.slice(10)), 'response')) as [IncomingMessage];
  expect(reply.resume().statusCode).toBe(200);
});
