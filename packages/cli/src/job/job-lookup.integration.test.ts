import { expect, test } from '@jest/globals';
import { startScriptedAgent } from '../testing/scripted-agent.js';

test('a token without list-jobs can name a job by its full id', async () => {
  const { run, seen, stop } = await startScriptedAgent({
    'GET /v1/jobs': () => ({ status: 403, body: 'Permission denied' }),
    'GET /v1/job/web': { ID: 'web', Namespace: 'team' },
    'GET /v1/job/web/allocations': [],
  });
  const { code } = await run('job allocs', ['web']);
  await stop();
  expect([code, seen().at(-1)]).toEqual([
    0,
    expect.stringMatching(/^GET \/v1\/job\/web\/allocations\?.*namespace=team/),
  ]);
});
