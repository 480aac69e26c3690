import { expect, test } from '@jest/globals';
import { Secret, SteppeError } from '@steppe/domain';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import type { ServerCaller } from '../servers/server-caller.js';
import { EXAMPLE_NODE } from '../testing/example-node.js';
import { FakeServerLink } from '../testing/fake-server-link.js';
import { HeartbeatDelays } from './heartbeat-delays.js';
import { HeartbeatLoop } from './heartbeat-loop.js';

test('heartbeats continue when the servers refuse a changed registration', async () => {
  const [clock, logger, stop] = [new SimClock(), new RecordingLogger(), new AbortController()];
  const link = new FakeServerLink({ clock });
  const loop = new HeartbeatLoop({
    identity: { id: EXAMPLE_NODE.id, secret: new Secret('s') },
    link,
    caller: { call: (perform: (server: string) => unknown) => perform('10.0.0.1:4647') } as unknown as ServerCaller,
    delays: new HeartbeatDelays({ devMode: true }, { random: new SeededRandom(1) }),
    prepare: async () => undefined,
    onReply: () => undefined,
    clock,
    logger,
    metrics: noMetrics,
  });
  const running = loop.run(EXAMPLE_NODE, { signal: stop.signal });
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
