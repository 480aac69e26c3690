import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { decodeAclToken, type Allocation, type Job } from '@steppe/domain';
import { CoreScheduler } from '@steppe/scheduler';
import { ACL_TOKENS } from '@steppe/state/internal';
import { SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { AclTokenGc } from '../acl/acl-token-gc.js';
import { JoinTokens } from '../join/join-tokens.js';
import { RegionFixture } from '../testing/region-fixture.js';
import { shiftClock } from '../testing/shift-clock.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const FAR = 60 * 24 * HOUR;

let region: RegionFixture;
/** Only the service under test gets this clock, which spares the timers of the region hours of work. */
let clock: SimClock;
beforeEach(async () => {
  region = new RegionFixture();
  shiftClock(region.clock, 2 * FAR);
  clock = new SimClock(region.clock.now());
  await region.start();
  await region.addNode('n1');
});
afterEach(() => region.stop());

async function runBatch(): Promise<void> {
  await region.run({ Type: 'batch' }, { Count: 3 });
  await region.settle();
}

/** Creates tokens that last for two hours. @returns a function that counts those which have not been ended */
async function createTokens(): Promise<() => number> {
  const { state } = region;
  const [CreateTime, ExpirationTime] = [0, 2 * HOUR].map((ms) => new Date(clock.now() + ms).toISOString());
  const token = decodeAclToken({ AccessorID: 'a', SecretID: 's', Type: 'management', CreateTime, ExpirationTime });
  await state.transact((tx) => tx.put(ACL_TOKENS, token));
  const joins = new JoinTokens({ state, clock });
  await joins.create({
    id: 'j',
    role: 'client',
    nodePool: '',
    description: '',
    secret: new Secret('s'),
    ttlMs: 2 * HOUR,
  });
  return () =>
    state.snapshot().rows(ACL_TOKENS).length +
    joins.list(state.snapshot(), ['client']).filter((each) => joins.statusOf(each) === 'active').length;
}

function startTokenGc(): Promise<void> {
  const { state, leadership, logger } = region;
  return new AclTokenGc({ thresholdMs: HOUR, isAuthoritative: true }, { state, leadership, logger, clock }).start();
}

test.each([FAR, -FAR])('tokens survive a start and a jump with a clock that is off by %d ms', async (offsetMs) => {
  const count = await createTokens();
  shiftClock(clock, offsetMs);
  await startTokenGc();
  for (const ms of [-offsetMs, offsetMs, -offsetMs]) {
    await clock.advance(35 * MINUTE);
    shiftClock(clock, ms);
  }
  expect(count()).toBe(2);
});

test('tokens from a clock that was ahead end after their lifetime', async () => {
  const count = await createTokens();
  shiftClock(clock, -FAR);
  await startTokenGc();
  await clock.advance(2 * HOUR + 10 * MINUTE);
  expect(count()).toBe(0);
});

test.each([FAR, -FAR])('after a jump of %d ms, a finished job is collected neither at once nor never', async (ms) => {
  await runBatch();
  for (const each of region.live()) await region.report(each, 'complete');
  const core = new CoreScheduler({ jobThresholdMs: HOUR }, { store: region.store, logger: region.logger, clock });
  shiftClock(clock, ms);
  await core.process({ jobId: 'job-gc' });
  expect(region.job()).toBeDefined();
  await clock.advance(HOUR);
  await core.process({ jobId: 'job-gc' });
  expect(region.job()).toBeUndefined();
});

test('a task from a clock that was ahead keeps its token, and the key of that', async () => {
  const { value: key } = await region.keys.rotate();
  await runBatch();
  const [signed] = await region.tokens.sign(region.live()[0] as Allocation, region.job() as Job);
  shiftClock(region.clock, -FAR);
  await region.keys.rotate();
  await expect(region.keys.remove(key.id, { force: false })).rejects.toThrow('in use');
  expect(await region.tokens.verify(new Secret(signed?.token ?? ''))).toMatchObject({ jobId: 'web' });
});
