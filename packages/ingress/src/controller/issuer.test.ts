import { expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger, SimClock } from '@steppe/testing';
import { join } from 'node:path';
import { Issuer, type CertificateDemand } from './issuer.js';
import { createKeyPair } from './test-key-pair.js';

const QUOTAS = new Map([
  ['a', 20],
  ['b', 20],
]);
const needOf = (host: string, changes: Partial<CertificateDemand> = {}): CertificateDemand => ({
  host,
  namespace: host.slice(-1),
  dueMs: 0,
  untilMs: 0,
  isRenewal: false,
  ...changes,
});
const MANY = Array.from({ length: 1_000 }, (_, at) => needOf(`${at}.a`));

/** Unless the authority has a certificate, every order fails. The names of the namespace `a` never resolve. */
function start(file = join(createTempDirectory(), 'orders.json')) {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const world = { isDown: false, address: '192.0.2.1', pair: undefined as { chain: string; key: string } | undefined };
  const ordered: string[] = [];
  const steps: string[] = [];
  const issuer = new Issuer(
    { server: '', file },
    {
      clock,
      logger,
      loggerOf: () => logger,
      prepare: () => Promise.resolve(''),
      acme: {
        open: () => (world.isDown ? Promise.reject(new Error('down')) : Promise.resolve({} as never)),
        close: (host) => void steps.push(`close ${host}`),
        order: (_, host) => {
          ordered.push(host);
          return world.pair ? Promise.resolve(world.pair) : Promise.reject(new Error('refused'));
        },
      },
      lookUp: (host) => (host.endsWith('a') ? new Promise(() => undefined) : Promise.resolve([world])),
      onIssued: ({ names }) => void steps.push(`store ${names.join()}`),
    },
  );
  issuer.start();
  return { clock, logger, world, ordered, steps, issuer, file };
}

test('a quota outlasts a restart, and its namespace is warned once', async () => {
  const first = start();
  first.issuer.setDemands(MANY, QUOTAS);
  await first.clock.advance(60_000);
  expect([first.ordered.length, first.issuer.isWaiting('999.a')]).toEqual([20, true]);
  expect(first.logger.lines.filter(({ message }) => message.startsWith('orders wait'))).toHaveLength(1);
  const second = start(first.file);
  second.issuer.setDemands([...MANY.slice(500), needOf('new.b')], QUOTAS);
  await second.clock.advance(1_000);
  expect(second.ordered).toEqual(['new.b']);
});

test('an outage of the authority uses up no attempt', async () => {
  const { clock, world, ordered, issuer } = start();
  world.isDown = true;
  issuer.setDemands([needOf('new.b')], QUOTAS);
  await clock.advance(1_800_000);
  world.isDown = false;
  await clock.advance(15_000);
  expect(ordered).toEqual(['new.b']);
});

test('a corrected name is ordered again while the lookups of another namespace hang', async () => {
  const { clock, world, ordered, issuer } = start();
  issuer.setDemands([...MANY.slice(0, 30), needOf('new.b')], QUOTAS);
  await clock.advance(20_000);
  world.address = '192.0.2.2';
  await clock.advance(20_000);
  expect(ordered.filter((host) => host === 'new.b')).toHaveLength(2);
});

test('a renewal begins when it is due, and one that is due on arrival does not repeat at once', async () => {
  const { clock, world, ordered, issuer } = start();
  world.pair = await createKeyPair('old.b', clock.now(), 600_000);
  const demands = [needOf('old.b', { isRenewal: true, dueMs: clock.now() + 80_000, untilMs: clock.now() + 120_000 })];
  const after = async (ms: number) => {
    issuer.setDemands(demands, QUOTAS);
    await clock.advance(ms);
    return ordered.length;
  };
  expect([await after(75_000), await after(10_000), await after(200_000), await after(100_000)]).toEqual([0, 1, 1, 2]);
});

test('an order is closed only after its certificate is stored', async () => {
  const { clock, world, steps, issuer } = start();
  issuer.setDemands([needOf('new.b')], QUOTAS);
  await clock.advance(1_000);
  expect(steps).toEqual([]);
  world.pair = await createKeyPair('new.b', clock.now(), 600_000);
  await clock.advance(70_000);
  expect(steps).toEqual(['store new.b', 'close new.b']);
});
