import { expect, test } from '@jest/globals';
import { gunzipSync } from 'node:zlib';
import { compress } from './content-encoding.js';

test.each([0, 1, 255, 256, 257])('a body of %d bytes becomes valid gzip', async (length) => {
  const body = Buffer.alloc(length, 'äbc');
  expect(gunzipSync(await compress('gzip', body))).toEqual(body);
});
