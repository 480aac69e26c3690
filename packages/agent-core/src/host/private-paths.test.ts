import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { privatePaths } from './private-paths.js';

test('tasks must not see the key of the CA, wherever it is', () => {
  const config = withSettings(defaultAgentConfig(), { tls: { caKeyFile: '/etc/ssl/cluster.key' } });
  expect(privatePaths(config)).toContain('/etc/ssl/cluster.key');
});
