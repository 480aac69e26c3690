import { expect, test } from '@jest/globals';
import { policyOf } from './vault-objects.js';

test('every rule of the policy is below the namespace of the task', () => {
  const paths = String(policyOf('a').settings['policy']).match(/^path .*/gm) ?? [];
  const own = /^path "secret\/\w+\/\{\{[\w.]+\.nomad_namespace\}\}\//;
  expect(paths.map((path) => own.test(path))).toEqual([true, true, true]);
});
