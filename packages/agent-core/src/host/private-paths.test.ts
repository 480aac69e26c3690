import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { privatePaths } from './private-paths.js';

test('tasks must not see the key of the CA, wherever it is', () => {
  const config = withSettings(defaultAgentConfig(), { tls: { caKeyFile: '/etc/ssl/cluster.key' } });
  expect(privatePaths(config)).toContain('/etc/ssl/cluster.key');
});

test('the files of the other agent in a directory of init are private too', () => {
  expect(privatePaths({ ...defaultAgentConfig(), files: ['/srv/region/worker.hcl'] })).toEqual(
    expect.arrayContaining(['/srv/region/server.hcl', '/srv/region/server-keys', '/srv/region/server-data']),
  );
});
