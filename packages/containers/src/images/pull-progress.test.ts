import { expect, test } from '@jest/globals';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { SimClock } from '@steppe/testing';
import { IMAGE_REPORT } from '../engine/engine-replies.js';
import { PullProgress } from './pull-progress.js';

test('summarises layers, sizes and the time that is left', async () => {
  const clock = new SimClock();
  const progress = new PullProgress({ clock });
  expect(progress.toString()).toBe('No progress');
  const add = (line: object): void => progress.add(decodeValue(IMAGE_REPORT, line));
  for (const id of ['a', 'b', 'c']) add({ id, status: 'Pulling fs layer' });
  await clock.advance(10_000);
  add({ id: 'a', status: 'Downloading', progressDetail: { current: 2_097_152, total: 4_194_304 } });
  add({ id: 'b', status: 'Downloading', progressDetail: { current: 1, total: 4_194_304 } });
  add({ id: 'b', status: 'Pull complete', progressDetail: {} });
  expect(progress.toString()).toBe('Pulled 1/3 (6MiB/8MiB) layers: 1 waiting/1 pulling - est 3.3s remaining');
  await clock.advance(500);
  expect(progress.idleMs).toBe(500);
});
