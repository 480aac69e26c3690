import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/runtime/simulation';
import { TaskAddresses } from './task-addresses.js';

test('follows the networks that engines create and remove', async () => {
  const clock = new SimClock();
  const subnets = ['172.26.72.0/21'];
  const addresses = new TaskAddresses(() => subnets, clock);
  const included = () => ['172.26.72.9', '10.88.0.2', '10.0.0.9'].map((each) => addresses.includes(each));
  expect(included()).toEqual([true, false, false]);
  subnets.push('10.88.0.1/16');
  await clock.advance(50);
  expect(included()).toEqual([true, true, false]);
  subnets.pop();
  await clock.advance(10_000);
  expect(included()).toEqual([true, false, false]);
});
