import { expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { explainStalls } from '@steppe/runtime/internal';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { IntroductionToken } from '../identity/introduction-token.js';
import { SignedIdentity } from '../identity/signed-identity.js';
import type { ServerCaller } from '../servers/server-caller.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { HeartbeatDelays } from './heartbeat-delays.js';
import { HeartbeatLoop } from './heartbeat-loop.js';

function startLoop() {
  const [clock, logger, stop] = [new SimClock(), new RecordingLogger(), new AbortController()];
  const link = new FakeServerLink({ clock });
  const loop = new HeartbeatLoop({
    identity: { id: EXAMPLE_NODE.id, secret: new Secret('s') },
    signedIdentity: new SignedIdentity({ nodeId: EXAMPLE_NODE.id, file: undefined }, { logger }),
    introToken: new IntroductionToken({}, { clock, logger }),
    link,
    caller: { call: (perform: (server: string) => unknown) => perform('10.0.0.1:4647') } as unknown as ServerCaller,
    delays: new HeartbeatDelays({ devMode: true }, { random: new SeededRandom(1) }),
    prepare: async () => undefined,
    onReply: () => undefined,
    clock,
    logger,
    metrics: noMetrics,
  });
  return { clock, link, logger, loop, stop, running: loop.run(EXAMPLE_NODE, { signal: stop.signal }) };
}

test('heartbeats continue when the servers refuse a changed registration', async () => {
  const { clock, link, logger, loop, stop, running } = startLoop();
  await clock.advance(1_000);
  link.onCall = ({ method }) => {
    if (method === 'register') throw new SteppeError({ code: 'RPC_MESSAGE_INVALID' }, 'too large');
  };
  loop.update({ ...EXAMPLE_NODE });
  await clock.advance(12_000);
  expect(link.timeline().slice(2)).toEqual(['register@1000', 'updateStatus@1000', 'updateStatus@13000']);
  expect(logger.messages('error')).toHaveLength(1);
  stop.abort();
  await running;
});

test('a node that is not admitted keeps trying, and logs each cause once', async () => {
  const { clock, link, logger, stop, running } = startLoop();
  for (const cause of ['no token', 'expired']) {
    link.onCall = () => {
      throw new SteppeError({ code: 'NODE_INTRODUCTION_REFUSED' }, `Permission denied: ${cause}`);
    };
    await clock.advance(5_000);
  }
  expect(link.calls.length).toBeGreaterThan(9);
  expect([logger.messages('error').length, logger.messages('warn')]).toEqual([2, []]);
  stop.abort();
  await running;
});

test('a failure after a stall names that as its cause, and does not blame the network', async () => {
  const { clock, link, logger, stop, running } = startLoop();
  await clock.advance(1_000);
  link.onCall = () => {
    throw new SteppeError({ code: 'RPC_UNREACHABLE' }, 'i/o timeout', { cause: { code: 'ETIMEDOUT' } });
  };
  const end = explainStalls(() => ({ endedAtMs: performance.now(), durationMs: 45_000 }));
  await clock.advance(15_000).finally(end);
  expect(JSON.stringify(logger.lines)).toContain('this agent was stalled for 45.0s');
  expect(JSON.stringify(logger.lines)).not.toContain('firewall');
  await clock.advance(15_000);
  expect(JSON.stringify(logger.lines)).toContain('firewall');
  stop.abort();
  await running;
});
