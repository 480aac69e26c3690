import { afterAll, expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const DIGEST = `sha256:${hash('sha256', '[1]')}`;
const SOURCE = `upload::${DIGEST}/my%20data.json`;
const UPLOAD = `PUT /v1/upload/${DIGEST}`;
const Tasks = [{ Name: 'a', Artifacts: [{ GetterSource: '../my data.json' }] }];
const directory = writeFiles(createTempDirectory(), {
  'my data.json': '[1]',
  'jobs/a.json': JSON.stringify({ ID: 'a', Namespace: 'team', Region: 'two', TaskGroups: [{ Name: 'a', Tasks }] }),
});
const file = join(directory, 'jobs/a.json');
const MISSING = { [`${UPLOAD}/renew`]: () => ({ status: 404, body: 'upload not found' }), [UPLOAD]: {} };

const agents: ScriptedAgent[] = [];
afterAll(() => Promise.all(agents.map((agent) => agent.stop())));

async function start(script: Script) {
  const agent = await startScriptedAgent({ 'PUT /v1/jobs': { EvalID: '', Warnings: '' }, ...script });
  agents.push(agent);
  return agent;
}

test.each([
  [false, 'Uploading my data.json (3 B)\n'],
  [true, '==] 100%'],
])('job run uploads into the namespace and region of the job; terminal: %s', async (isTerminal, progress) => {
  const agent = await start(MISSING);
  const result = await agent.run('job run', ['-namespace=other', file], '', { isTerminal });
  expect(result).toMatchObject({ code: 0, out: expect.stringContaining(progress) });
  expect(result.error).toContain(join(directory, 'my data.json'));
  expect(agent.requests[1]).toMatchObject({ query: { namespace: 'team', region: 'two', size: '3' }, body: [1] });
  expect(JSON.stringify(agent.requests[2]?.body)).toContain(SOURCE);
});

test.each([
  [404, 'Invalid', 'does not support uploads of local files'],
  [413, 'too large', '413 (too large)'],
])('job run sends nothing more after status %d', async (status, body, problem) => {
  const agent = await start({ [`${UPLOAD}/renew`]: () => ({ status, body }) });
  expect(await agent.run('job run', [file])).toMatchObject({ code: 1, error: expect.stringContaining(problem) });
  expect(agent.requests).toHaveLength(1);
});

test.each(['job plan', 'job validate', 'job run -output'])('%s uses the digest, and uploads nothing', async (words) => {
  const agent = await start(MISSING);
  const { out } = await agent.run(words, [file]);
  expect(out + JSON.stringify(agent.requests)).toContain(SOURCE);
  expect(agent.seen().join()).not.toContain('/v1/upload');
});

test('job run repeats an upload whose leader was lost', async () => {
  const statuses = [500, 200];
  const agent = await start({ ...MISSING, [UPLOAD]: () => ({ status: statuses.shift()!, body: {} }) });
  expect(await agent.run('job run', [file])).toMatchObject({ code: 0, error: expect.stringContaining('Retrying') });
  expect(agent.requests[3]).toMatchObject({ body: [1] });
});
