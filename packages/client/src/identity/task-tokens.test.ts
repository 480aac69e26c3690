import { expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import { RecordingLogger, SeededRandom, SimClock } from '@steppe/testing';
import { TaskTokens } from './task-tokens.js';

test.each([86_400, -86_400])('a token that is off by %d s is replaced once, after the correction', async (seconds) => {
  const clock = new SimClock();
  const wire = { TaskGroups: [{ Tasks: [{ Name: 'main', Identities: [{ Name: 'aws', TTL: 3_600e9 }] }] }] };
  const tasks = JOB_WIRE.decode(wire, 'Job').taskGroups.flatMap((group) => group.tasks);
  let [offset, deliveries] = [seconds, 0];
  const sign = async () => {
    const nbf = clock.now() / 1_000 + offset;
    const claims = Buffer.from(JSON.stringify({ nbf, exp: nbf + 3_600 })).toString('base64url');
    return [{ task: 'main', identity: 'aws', token: `head.${claims}.signature` }];
  };
  const deliver = async (): Promise<void> => void (deliveries += 1);
  const deps = { tasks: () => tasks, sign, deliver, clock, random: new SeededRandom(1), logger: new RecordingLogger() };
  const tokens = new TaskTokens({ allocId: 'a' }, deps);
  tokens.take(await sign());
  tokens.start();
  await clock.advance(300_000);
  expect(deliveries).toBe(0);
  offset = 0;
  await clock.advance(300_000);
  expect(deliveries).toBe(1);
});
