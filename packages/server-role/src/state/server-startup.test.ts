import { expect, test } from '@jest/globals';
import { apiError } from '@steppe/http';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { ServerStartup } from './server-startup.js';

const STARTING = { code: 'NO_LEADER', message: expect.stringMatching(/^No cluster leader.*the server is starting/) };

async function starting() {
  const [clock, logger, listeners] = [new SimClock(), new RecordingLogger(), new Set<(commit: undefined) => void>()];
  const onDidCommit = (listener: (commit: undefined) => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const state = { isLoaded: false, onDidCommit };
  const startup = new ServerStartup({ state, engine: { trouble: undefined }, clock, logger });
  await startup.start();
  const load = (): void => {
    state.isLoaded = true;
    for (const listener of listeners) listener(undefined);
  };
  const call = (role: 'client' | 'server', method: string, request: unknown = null) =>
    startup.admitCall({ method, request, peer: { role } as never });
  const ask = (path: string, kind: string) => startup.admit({ path, answeredBy: { kind } } as never);
  return { startup, clock, logger, load, call, ask };
}

test('requests and calls that need the state fail after a short wait', async () => {
  const { clock, logger, call, ask } = await starting();
  const outcomes = Promise.allSettled([
    ask('/v1/jobs', 'leader'),
    ask('/v1/event/stream', 'region'),
    ask('/.well-known/jwks.json', 'server'),
    call('client', 'Node.GetClientAllocs'),
    call('client', 'Status.Ping'),
    call('client', 'Agent.Api', { url: '/v1/jobs?stale' }),
    call('server', 'Node.UpdateStatus'),
  ]);
  await clock.advance(5_000);
  for (const outcome of await outcomes) expect(outcome).toMatchObject({ reason: STARTING });
  expect(logger.lines).toHaveLength(1);
});

test('waiting requests proceed once the state is loaded, and later ones do not wait', async () => {
  const { startup, clock, logger, load, call, ask } = await starting();
  const waiting = Promise.all([ask('/v1/jobs', 'leader'), call('client', 'Node.Register')]);
  load();
  await waiting;
  expect([ask('/v1/jobs', 'leader'), call('client', 'Node.Register')]).toEqual([undefined, undefined]);
  expect(startup.explain(apiError('PERMISSION_DENIED'))).toMatchObject({ code: 'PERMISSION_DENIED' });
  await clock.advance(120_000);
  expect(logger.lines).toEqual([]);
});

test('diagnostic requests pass, but are not denied for want of a policy', async () => {
  const { startup, call, ask } = await starting();
  expect(ask('/v1/metrics', 'this-agent')).toBeUndefined();
  expect(ask('/v1/operator/raft/configuration', 'leader')).toBeUndefined();
  expect(call('server', 'Status.ServerReport')).toBeUndefined();
  expect(call('client', 'Agent.Api', { url: '/v1/agent/members' })).toBeUndefined();
  expect(startup.explain(apiError('PERMISSION_DENIED'))).toMatchObject(STARTING);
});
