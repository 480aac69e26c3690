import { expect, test } from '@jest/globals';
import { parseJobFile } from '@steppe/domain';
import fc from 'fast-check';
import { attributes, block, named } from './hcl-text.js';

const PIECES = [
  '$',
  '%',
  '{',
  '}',
  '${',
  '%{',
  '${NOMAD_X',
  '${attr.a',
  '${secret.env.A-1234567890123',
  ' + 1',
  '"',
  '\\',
  '\b',
  '\n',
  'b',
  'ü',
];
const text = fc.array(fc.constantFrom(...PIECES), { maxLength: 8 }).map((pieces) => pieces.join(''));

test('keys and values stay text', () => {
  fc.assert(
    fc.property(text, text, (key, value) => {
      const env = block('env =', attributes({ [`k${key}`]: value }));
      const { job, error } = parseJobFile(named('job', 'a', named('group', 'b', named('task', 'c', env))), {
        name: 'job',
      });
      expect(error).toBe('');
      expect(job).toMatchObject({ TaskGroups: [{ Tasks: [{ Env: { [`k${key}`]: value } }] }] });
    }),
    { numRuns: 1_000 },
  );
});
