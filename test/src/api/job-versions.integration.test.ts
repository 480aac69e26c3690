import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';

const TOKENS = {
  reader: 'namespace "default" { policy = "read" }',
  submitter: 'namespace "default" { capabilities = ["submit-job"] }',
  stabilizer: 'namespace "default" { capabilities = ["stable-job"] }',
  tagger: 'namespace "default" { capabilities = ["tag-job-version"] }',
};

interface VersionShape {
  readonly Version: number;
  readonly Stable: boolean;
  readonly VersionTag: { readonly Name: string; readonly Description: string } | null;
}

/** In every reply to a change of a tag. */
const META = { KnownLeader: false, LastContact: 0, NextToken: '' };

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: { server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 } },
  });
  for (const Priority of [40, 50]) await agent.put('/v1/jobs', { Job: sampleJob('web', { Priority }) }, 'root');
});
afterAll(() => agent.stop());

const versions = async (query = ''): Promise<readonly VersionShape[]> =>
  (await agent.get<{ readonly Versions: readonly VersionShape[] }>(`/v1/job/web/versions${query}`, 'root')).Versions;
const tag = (name: string, body: object, token = 'root') => agent.put(`/v1/job/web/versions/${name}/tag`, body, token);
const untag = (name: string, token = 'root') =>
  agent.request(`/v1/job/web/versions/${name}/tag`, { method: 'DELETE', token });

test('versions are marked as stable or not, without a new version', async () => {
  const reply = await agent.put('/v1/job/web/stable', { JobID: 'web', JobVersion: 0, Stable: true }, 'root');
  expect(reply.json()).toEqual({ Index: Number(reply.headers.get('x-nomad-index')) });
  expect((await versions()).map(({ Stable }) => Stable)).toEqual([false, true]);
  await agent.put('/v1/job/web/stable', { JobID: 'web', JobVersion: 0, Stable: false }, 'root');
  expect((await versions()).map(({ Stable }) => Stable)).toEqual([false, false]);
});

test('versions get tags, by which they can be compared', async () => {
  const before = Date.now();
  const reply = await tag('first', { Version: 0, Description: 'the first one' });
  const Index = Number(reply.headers.get('x-nomad-index'));
  expect(reply.json()).toEqual({
    ...META,
    Name: 'first',
    Description: 'the first one',
    TaggedTime: expect.any(Number),
    Index,
  });
  const { TaggedTime } = reply.json() as { readonly TaggedTime: number };
  expect(TaggedTime / 1e6).toBeGreaterThanOrEqual(before);
  expect((await tag('newest%2Fone', { Latest: true })).json()).toMatchObject({ Name: 'newest/one' });
  expect(await versions()).toMatchObject([
    { Version: 1, VersionTag: { Name: 'newest/one' } },
    { Version: 0, VersionTag: { Name: 'first', Description: 'the first one' } },
  ]);
  const { Diffs } = await agent.get<{ readonly Diffs: readonly { readonly Type: string }[] }>(
    '/v1/job/web/versions?diffs=true&diff_tag=first',
    'root',
  );
  expect(Diffs.map(({ Type }) => Type)).toEqual(['Edited', 'None']);
});

test('a job with a tag can be registered again as the API returns it', async () => {
  await tag('kept', { Latest: true });
  const job = await agent.get<{ readonly VersionTag: object }>('/v1/job/web', 'root');
  expect(job.VersionTag).toMatchObject({ Name: 'kept' });
  const reply = await agent.put('/v1/jobs', { Job: job }, 'root');
  expect([reply.status, (await versions()).length]).toEqual([200, 2]);
});

test('tags are removed', async () => {
  await tag('old', { Version: 0 });
  const reply = await untag('old');
  const Index = Number(reply.headers.get('x-nomad-index'));
  expect(reply.json()).toEqual({ ...META, Name: '', Description: '', TaggedTime: 0, Index });
  expect((await versions()).at(-1)?.VersionTag).toBeNull();
  const again = await untag('old');
  expect([again.status, again.text]).toEqual([404, 'tag "old" not found on job "web"']);
});

test.each([
  ['web/revert', { JobID: 'x' }, 400, 'Job ID does not match'],
  ['web/stable', {}, 400, 'JobID must be specified'],
  ['web/stable', { JobID: 'x' }, 400, 'Job ID does not match'],
  ['web/stable', { JobID: 'web', JobVersion: 4 }, 404, 'job "web" in namespace "default" at version 4 not found'],
  ['web/versions/a/tag', { Version: 7 }, 404, 'job "web" version 7 not found'],
  ['web/versions/a/tag', { Version: 1, Latest: true }, 400, 'version must be zero when tagging latest, got: 1'],
  ['web/versions/a/b/tag', {}, 404, 'invalid job tag endpoint'],
  ['web/tag', {}, 404, 'invalid job tag endpoint'],
  ['unknown/versions/a/tag', { Version: 0 }, 404, 'job "unknown" version 0 not found'],
  ['unknown/versions/a/tag', { Latest: true }, 404, 'job not found'],
])('PUT /v1/job/%s %j: %i %s', async (path, body, status, text) => {
  const reply = await agent.put(`/v1/job/${path}`, body, 'root');
  expect([reply.status, reply.text]).toEqual([status, text]);
});

test.each([
  ['reader', 403, 403],
  ['submitter', 200, 200],
  ['stabilizer', 200, 403],
  ['tagger', 403, 200],
])('%s may mark versions as stable: %i, and tag them: %i', async (token, stable, tagged) => {
  const marked = await agent.put('/v1/job/web/stable', { JobID: 'web', JobVersion: 0, Stable: true }, token);
  expect(marked.status).toBe(stable);
  expect((await tag('mine', { Version: 0 }, token)).status).toBe(tagged);
  expect((await untag('mine', token)).status).toBe(tagged);
});
