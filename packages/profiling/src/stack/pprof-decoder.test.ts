import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { gunzipSync, gzipSync } from 'node:zlib';
import { SAMPLE_PROFILE } from '../testing/sample-profile.js';
import { decodePprof } from './pprof-decoder.js';
import { encodePprof } from './pprof-encoder.js';

describe('decodePprof', () => {
  test.each([undefined, 'samples'])('decodes an encoded profile (default type %s)', async (defaultSampleType) => {
    const profile = { ...SAMPLE_PROFILE, ...(defaultSampleType === undefined ? {} : { defaultSampleType }) };
    const encoded = await encodePprof(profile);
    expect(decodePprof(encoded)).toEqual(profile);
    expect(decodePprof(gunzipSync(encoded))).toEqual(profile);
  });

  test.each([
    ['text', Buffer.from('Permission denied')],
    ['nothing', Buffer.alloc(0)],
    ['a truncated gzip file', gzipSync('x'.repeat(1_000)).subarray(0, 15)],
  ])('rejects %s', (_, bytes) => {
    expect(() => decodePprof(bytes)).toThrow(expect.objectContaining({ code: 'PROFILE_FILE_INVALID' }));
  });

  test('rejects a file that exceeds the size limit when it is decompressed', () => {
    // A file may consist of several compressed parts.
    const part = gzipSync(Buffer.alloc(1_024 * 1_024));
    expect(() => decodePprof(Buffer.concat(Array.from({ length: 257 }, () => part)))).toThrow('not a pprof profile');
  });

  test('modified data is either decoded or rejected', async () => {
    const bytes = gunzipSync(await encodePprof(SAMPLE_PROFILE));
    const random = new SeededRandom(1);
    let refused = 0;
    for (let i = 0; i < 2_000; i += 1) {
      const changed = Buffer.from(bytes);
      changed[Math.floor(random.next() * changed.length)] = Math.floor(random.next() * 256);
      try {
        expect(decodePprof(changed).sampleTypes.length).toBeGreaterThan(0);
      } catch (error) {
        expect(error).toMatchObject({ code: 'PROFILE_FILE_INVALID' });
        refused += 1;
      }
    }
    expect(refused).toBeGreaterThan(50);
  });
});
