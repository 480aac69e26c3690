import { expect, test } from '@jest/globals';
import { agentEnvironment } from './agent-environment.js';

test('an agent gets what describes the machine, and dropped settings are named', () => {
  const env = { PATH: '/bin', https_proxy: 'http://proxy', SSL_CERT_FILE: '/ca.pem', LC_ALL: 'C' };
  const shell = { ...env, DATABASE_URL: 'x', NOMAD_TOKEN: 'x', CONSUL_HTTP_ADDR: 'x', AWS_PROFILE: 'x' };
  expect(agentEnvironment(shell)).toEqual({ env, droppedSettings: ['AWS_PROFILE', 'CONSUL_HTTP_ADDR'] });
});
