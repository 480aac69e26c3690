import { afterEach, describe, expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DriverUnderTest } from '../testing/driver-under-test.js';

const PULL = 'POST /images/create';
const DEFAULTS = { shared_images: undefined };

let subject: DriverUnderTest;
afterEach(() => subject.close());

/** Runs a task to its end. @returns how many pulls that took */
async function runIn(namespace: string, config: object = {}): Promise<number> {
  const before = subject.requests(PULL).length;
  const { exit } = await subject.start(config, { origin: { ...subject.task().surroundings?.origin, namespace } });
  for (const id of subject.engine.containers.keys()) subject.engine.end(id, 0);
  await exit;
  return subject.requests(PULL).length - before;
}

describe.each(['docker', 'podman'])('%s', (driver) => {
  const configure = async (config: Readonly<Record<string, unknown>> = DEFAULTS): Promise<void> => {
    subject = await new DriverUnderTest().configure(driver, config);
  };

  test('a namespace gets an image outside of shared_images only from its registry, and keeps it after a restart', async () => {
    await configure();
    expect([await runIn('a'), await runIn('a')]).toEqual([1, 0]);
    subject.engine.plan(subject.requests(PULL)[0]?.call ?? '', { status: 401, answer: { message: 'unauthorized' } });
    await subject.configure(driver, DEFAULTS);
    for (const _ of [1, 2]) await expect(runIn('b')).rejects.toThrow(/unauthorized.*shared_images/);
    expect(await runIn('a')).toBe(0);
    expect(subject.requests('POST /containers/create').at(-1)).toMatchObject({ body: { Image: 'sha256:1a2b3c' } });
  });

  test('an image is pulled again if its name has moved, or if the record is damaged', async () => {
    await configure();
    await runIn('a');
    subject.engine.plan('GET /images/docker.io/local/box:1/json', { status: 200, answer: { Id: 'sha256:other' } });
    expect(await runIn('a')).toBe(1);
    writeFileSync(join(subject.directory, `${driver}-images.json`), '[');
    await subject.configure(driver, DEFAULTS);
    expect(await runIn('a')).toBe(1);
  });

  test('a running task keeps an image that the node no longer shares, but only for its namespace', async () => {
    await configure({ shared_images: ['*'] });
    const origin = { ...subject.task().surroundings?.origin, namespace: 'a' };
    const running = await subject.start({}, { origin });
    await running.detach();
    await subject.configure(driver, DEFAULTS);
    await (await subject.driver.recover(running.handle, subject.task({}, { origin })))?.stop({
      signal: '',
      timeoutMs: 0,
    });
    expect([await runIn('a'), await runIn('b')]).toEqual([0, 1]);
  });

  test('a prefetch counts for its namespace', async () => {
    await configure();
    const { signal } = new AbortController();
    await subject.driver.prefetch({ ...subject.task(), namespace: 'a', unresolved: [], report: () => {}, signal });
    expect([await runIn('a'), await runIn('b')]).toEqual([0, 1]);
  });

  test.each([{ shared_images: ['*'] }, { shared_images: ['local/*'] }])(
    'with %j, an image of the node needs no pull',
    async (config) => {
      await configure(config);
      expect(await runIn('a')).toBe(0);
    },
  );

  test('an archive is refused unless all images are shared', async () => {
    await configure({ shared_images: ['local/*'] });
    const config = driver === 'docker' ? { load: 'box.tar' } : { image: 'oci-archive:local/box.tar' };
    await expect(runIn('a', config)).rejects.toThrow('needs shared_images = ["*"]');
  });
});

test.each([
  ['was built on the node', true, { shared_images: ['*'] }, 0],
  ['the node had before its pull', true, DEFAULTS, 0],
  ['the agent has pulled', false, DEFAULTS, 1],
])('after a restart of the agent, an image that %s is collected as expected', async (_, hasImages, config, planned) => {
  subject = await new DriverUnderTest().configure('docker', config);
  subject.engine.hasImages = hasImages;
  await runIn('a');
  subject.driver.close();
  await subject.configure('docker', config);
  await runIn('a');
  await subject.clock.advance(179_999);
  expect(subject.clock.pending).toBe(planned);
});
