import { expect, test } from '@jest/globals';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { RemoteDocument } from './remote-document.js';

const MINUTE = 60_000;

function setUp() {
  const [clock, logger] = [new SimClock(), new RecordingLogger()];
  const provider = { fetches: 0, state: 'up' };
  const fetch = async (): Promise<number> => {
    provider.fetches += 1;
    if (provider.state === 'hung') await new Promise(() => undefined);
    if (provider.state === 'down') throw new Error('down');
    return provider.fetches;
  };
  return { clock, logger, provider, document: new RemoteDocument(fetch, { clock, logger }) };
}

test('readers share one fetch for five minutes', async () => {
  const { clock, document } = setUp();
  expect(await Promise.all([document.read(), document.read()])).toEqual([1, 1]);
  await clock.advance(5 * MINUTE - 1);
  expect(await document.read()).toBe(1);
  await clock.advance(1);
  expect(await document.read()).toBe(2);
});

test.each(['up', 'down'])('fetches cool down after a burst while the provider is %s', async (state) => {
  const { clock, provider, document } = setUp();
  provider.state = state;
  const flood = async (): Promise<number> => {
    for (let at = 0; at < 50; at += 1) await document.refresh().catch(() => undefined);
    return provider.fetches;
  };
  expect(await flood()).toBe(4);
  await clock.advance(3_000);
  expect(await flood()).toBe(5);
});

test('a copy bridges an outage for an hour, which is logged once', async () => {
  const { clock, logger, provider, document } = setUp();
  await document.read();
  provider.state = 'down';
  await clock.advance(59 * MINUTE);
  expect(await document.read()).toBe(1);
  await expect(document.refresh()).rejects.toThrow('down');
  await clock.advance(MINUTE);
  await expect(document.read()).rejects.toThrow('down');
  expect(logger.lines).toHaveLength(1);
  provider.state = 'up';
  expect(await document.read()).toBe(provider.fetches);
});

test('after a failure, readers of a copy no longer wait for the provider', async () => {
  const { clock, provider, document } = setUp();
  await document.read();
  await clock.advance(5 * MINUTE);
  provider.state = 'down';
  await document.read();
  provider.state = 'hung';
  expect([await document.read(), provider.fetches]).toEqual([1, 3]);
});
