import { expect, test } from '@jest/globals';
import { parseJobFile } from '@steppe/domain';
import { closedPort, createTempDirectory, writeFiles } from '@steppe/testing';
import { runInMemory, startScriptedAgent } from '../testing/scripted-agent.js';

test.each([
  ['warns if no ingress serves its domain', { domain: 'shop.example.com' }, /^Warning: no ingress serves/],
  ['has no warning without a domain', {}, /^$/],
])('the status of an app %s', async (_, steppe, warning) => {
  const project = writeFiles(createTempDirectory(), {
    'package.json': JSON.stringify({ name: 'shop', steppe }),
    'server.js': '',
  });
  const { out } = await runInMemory(['deploy', `-address=http://${await closedPort()}`, '-output', project]);
  const agent = await startScriptedAgent({
    'GET /v1/job/shop': {
      ...parseJobFile(out, { name: 'job' }).job,
      Meta: { steppe_deploy: 'true' },
      Namespace: 'default',
      Version: 0,
      SubmitTime: 0,
    },
    'GET /v1/job/shop/allocations': [],
    'GET /v1/job/shop/deployment': {},
    'GET /v1/jobs': [],
    'GET /v1/service/shop': [],
    'GET /v1/job/steppe-ingress': () => ({ status: 404, body: 'job not found' }),
  });
  const result = await agent.run('app status', ['-name=shop']);
  await agent.stop();
  expect(result).toMatchObject({ code: 0, error: expect.stringMatching(warning) });
});
