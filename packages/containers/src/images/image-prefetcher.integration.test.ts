import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { DriverUnderTest } from '../testing/driver-under-test.js';

const PULL = 'POST /images/create';
const REMOVAL = 'DELETE /images/';
const LATEST = { image: 'local/box:latest' };
const GC_DELAY_MS = 180_000;

let subject: DriverUnderTest;
let abort: AbortController;
beforeEach(() => {
  subject = new DriverUnderTest();
  subject.engine.hasImages = false;
  abort = new AbortController();
});
afterEach(() => subject.close());

const count = (start: string): number => subject.requests(start).length;

function prefetch(settings: object, unresolved: readonly string[] = []): Promise<void> {
  const { allocId, taskName, config } = subject.task(settings);
  const report = (event: string): void => void subject.events.push(event);
  return subject.driver.prefetch({ allocId, taskName, config, unresolved, report, signal: abort.signal });
}

describe.each(['docker', 'podman'])('%s', (driver) => {
  beforeEach(async () => void (await subject.configure(driver)));

  test.each([LATEST, { force_pull: true }])(
    'pulls %j once for a prefetch and its start, and again for a restart',
    async (config) => {
      await prefetch(config, ['labels']);
      expect([count(PULL), subject.events]).toEqual([1, ['Downloading image']]);
      const running = await subject.start(config);
      expect(count(PULL)).toBe(1);
      await running.stop({ signal: '', timeoutMs: 0 });
      await subject.start(config);
      expect(count(PULL)).toBe(2);
    },
  );

  test('sends the credentials of the task', async () => {
    await prefetch({ ...LATEST, auth: [{ username: 'ann', password: 'pw' }] });
    const header = String(subject.requests(PULL)[0]?.headers['x-registry-auth']);
    expect(JSON.parse(Buffer.from(header, 'base64url').toString())).toEqual({ username: 'ann', password: 'pw' });
  });

  test.each(['image', 'auth', 'force_pull'])('does nothing while %s is unresolved', async (setting) => {
    await prefetch(LATEST, [setting]);
    expect(subject.engine.calls).toEqual([]);
  });

  test('leaves an archive to the start', async () => {
    await prefetch(driver === 'docker' ? { ...LATEST, load: 'app.tar' } : { image: 'oci-archive:local/app.tar' });
    expect(subject.engine.calls).toEqual([]);
  });

  test('pulls nothing for invalid settings', async () => {
    await expect(prefetch({ ...LATEST, colour: 'red' })).rejects.toMatchObject({ code: 'DRIVER_CONFIG_INVALID' });
    expect(subject.engine.calls).toEqual([]);
  });
});

describe('a prefetched image', () => {
  beforeEach(async () => void (await subject.configure('docker')));

  test.each([
    ['another image', { image: 'local/other:latest' }, 0],
    ['other credentials', { ...LATEST, auth: [{ username: 'bob', password: 'pw' }] }, 0],
    ['more than an hour', LATEST, 3_600_001],
  ])('does not replace the pull of a start with %s', async (_, config, ms) => {
    await prefetch(LATEST);
    await subject.clock.advance(ms);
    await subject.start(config);
    expect(count(PULL)).toBe(2);
  });

  test('is kept until its task no longer needs it, and then collected', async () => {
    await (await subject.start()).stop({ signal: '', timeoutMs: 0 });
    await prefetch({});
    expect(subject.clock.pending).toBe(0);
    abort.abort();
    await subject.clock.advance(GC_DELAY_MS);
    await eventually(() => expect(count(REMOVAL)).toBe(1));
  });

  test('is not collected while its task runs', async () => {
    await prefetch(LATEST);
    const running = await subject.start(LATEST);
    abort.abort();
    await subject.clock.advance(GC_DELAY_MS);
    await running.signal('SIGHUP');
    expect(count(REMOVAL)).toBe(0);
  });

  test('is no longer pulled when the signal aborts', async () => {
    subject.engine.plan(`${PULL}?fromImage=docker.io%2Flocal%2Fbox&tag=latest`, { status: undefined });
    const failure = prefetch(LATEST).catch(String);
    await eventually(() => expect(count(PULL)).toBe(1));
    abort.abort(new Error('stopped'));
    expect(await failure).toBe('Error: stopped');
    await eventually(() => expect(subject.requests(PULL)[0]?.answer.closed).toBe(true));
  });
});
