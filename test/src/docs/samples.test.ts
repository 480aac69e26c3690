import { expect, test } from '@jest/globals';
import { DOCUMENTS } from './documents.js';
import { checkHclSample } from './hcl-samples.js';

const samplesIn = (wanted: string) =>
  DOCUMENTS.flatMap(({ path, samples }) =>
    samples
      .filter(({ language }) => language === wanted)
      .map(({ text }) => ({ text, name: `${path}: ${text.split('\n', 1)[0]}` })),
  );

test.each(samplesIn('hcl'))('samples in HCL are valid: $name', ({ text }) => {
  expect(checkHclSample(text)).toEqual([]);
});

test.each(samplesIn('json'))('samples in JSON parse: $name', ({ text }) => {
  expect(() => JSON.parse(text) as unknown).not.toThrow();
});
