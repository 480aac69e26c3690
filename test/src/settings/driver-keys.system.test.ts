import { expect, test } from '@jest/globals';
import { DriverUnderTest } from '../../../packages/containers/src/testing/driver-under-test.js';
import { DRIVER_KEYS } from './driver-keys.js';

const OF_CONTAINERS = DRIVER_KEYS.flatMap((row) =>
  'outcome' in row
    ? row.keys.filter((key) => /^(docker|podman)\.task\./.test(key)).map((key) => [key, row.outcome] as const)
    : [],
);

test.each(OF_CONTAINERS)('a task with %s learns that it is %s', async (key, outcome) => {
  const [driver = '', , ...path] = key.split('.');
  const config = path.reduceRight<unknown>((value, name) => ({ [name]: value }), 'false') as object;
  const subject = await new DriverUnderTest().configure(driver);
  const refusal = await subject.start(config).then(() => undefined, String);
  await subject.close();
  expect({ refused: refusal, ignored: subject.events[0] }).toEqual({
    [outcome]: expect.stringContaining(path.join('.')),
  });
});
