import { expect, test } from '@jest/globals';
import { MockServer } from '@steppe/testing';
import { runInMemory } from '../testing/scripted-agent.js';

test('a command warns once if its token travels without the TLS that it has settings for', async () => {
  const { url } = await MockServer.start((_, response) => response.end('[]'));
  const run = async (variables: object): Promise<string> =>
    (await runInMemory(['job', 'status'], '', { environment: { NOMAD_ADDR: url, ...variables } })).error;
  expect(await run({ NOMAD_TOKEN: 't', NOMAD_CACERT: 'ca.pem' })).toMatch(/^Warning: .* in plain text.*\n$/);
  expect([await run({ NOMAD_TOKEN: 't' }), await run({ NOMAD_CACERT: 'ca.pem' })]).toEqual(['', '']);
});
