import { expect, test } from '@jest/globals';
import { regionOf } from './s3-address.js';

test.each([
  ['s3.amazonaws.com', undefined],
  ['s3-eu-west-1.amazonaws.com', 'eu-west-1'],
  ['s3-logs.s3.us-gov-west-1.amazonaws.com', 'us-gov-west-1'],
  ['b.s3.dualstack.eu-west-1.amazonaws.com', 'eu-west-1'],
  ['s3-fips.us-east-2.amazonaws.com', 'us-east-2'],
  ['b.s3.cn-north-1.amazonaws.com.cn', 'cn-north-1'],
  ['s3.eu-west-1.example.com', undefined],
])('the region of %s is %s', (host, region) => {
  expect(regionOf(host)).toBe(region);
});
