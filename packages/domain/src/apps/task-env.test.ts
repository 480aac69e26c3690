import { expect, test } from '@jest/globals';
import { splitStored, withStored } from './task-env.js';

test('a stored value overrides a default, which returns without it; options of Node.js add up', () => {
  const defaults = { NODE_ENV: 'production', HOST: '0.0.0.0', NODE_OPTIONS: '--import a' };
  const keys = { HOST: 'HOST-1700000000000', NODE_OPTIONS: 'NODE_OPTIONS-1700000000000' };
  const env = withStored(defaults, keys);
  expect(env).toMatchObject({
    HOST: '${secret.env.HOST-1700000000000}',
    NODE_OPTIONS: '--import a ${secret.env.NODE_OPTIONS-1700000000000}',
  });
  expect(splitStored(env)).toEqual({ defaults, keys });
});
