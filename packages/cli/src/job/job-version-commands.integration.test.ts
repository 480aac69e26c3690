import { afterEach, describe, expect, test } from '@jest/globals';
import { EVAL_ID, jobOf, jobStubOf } from '../testing/job-shapes.js';
import { startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const VERSIONS = {
  Versions: [
    jobOf('web', { Version: 3, Stable: true, VersionTag: { Name: 'good', Description: 'runs well' } }),
    jobOf('web', { Version: 2, Priority: 60 }),
  ],
};

let agent: ScriptedAgent | undefined;
const start = async (script: Script = {}): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent({
    'GET /v1/jobs': [jobStubOf('web')],
    'GET /v1/job/web': VERSIONS.Versions[0] ?? null,
    'GET /v1/job/web/versions': VERSIONS,
    ...script,
  });
  return agent;
};
afterEach(async () => {
  await agent?.stop();
  agent = undefined;
});

test('job history shows the stable flag and the tag of each version', async () => {
  const { run } = await start();
  expect((await run('job history', ['web'])).out).toBe(
    [
      'Version         = 3',
      'Stable          = true',
      'Submit Date     = 2026-01-02T03:04:05Z',
      'Tag Name        = good',
      'Tag Description = runs well',
      '',
      'Version     = 2',
      'Stable      = false',
      'Submit Date = 2026-01-02T03:04:05Z',
      '',
    ].join('\n'),
  );
  const compared = await run('job history', ['-p', '-diff-tag=good', 'web']);
  expect(compared.out.match(/^Diff += $/gm)).toHaveLength(1);
});

describe('job revert', () => {
  const REVERT = 'PUT /v1/job/web/revert';
  const written = { EvalID: EVAL_ID, JobModifyIndex: 9, Warnings: '' };

  test.each([
    ['2', 2],
    ['0', 0],
    ['good', 3],
  ])('takes the version or tag %s', async (wanted, version) => {
    const { run, requests } = await start({ [REVERT]: written });
    expect(await run('job revert', ['-detach', 'web', wanted])).toEqual({
      code: 0,
      out: `Evaluation ID: ${EVAL_ID}\n`,
      error: '',
    });
    expect(requests.at(-1)?.body).toEqual({ JobID: 'web', JobVersion: version });
  });

  // Oldest first: a release, its count, `+` if it is stable, and `.` if it is stopped.
  test.each([
    ['a failed release', 'a1+ b1+ c1 d1', 1],
    ['a stable release', 'a1+ b1+ c1+', 1],
    ['an auto-revert', 'a1+ b1+ c1 b1+', 0],
    ['scaling', 'a1+ b1+ b2+ b3+', 0],
    ['scaling that has not succeeded', 'a1+ b1+ b9', 1],
    ['a stop', 'a1+ b1+ b1.', 1],
    ['a stop and a start', 'a1+ b1+ c1+. b1+', 0],
  ])('without a version, after %s', async (_, history, JobVersion) => {
    const Versions = history.split(' ').map((text, Version) => ({
      ID: 'web',
      Version,
      SubmitTime: 1e18,
      Meta: { release: text[0] },
      TaskGroups: [{ Name: 'app', Count: Number(text[1]) }],
      Stable: text.includes('+'),
      Stop: text.includes('.'),
    }));
    const { run, requests } = await start({
      [REVERT]: written,
      'GET /v1/job/web/versions': { Versions: Versions.toReversed() },
    });
    expect((await run('job revert', ['-detach', 'web'])).out).toContain(`to stable version ${JobVersion},`);
    expect(requests.at(-1)?.body).toEqual({ JobID: 'web', JobVersion, EnforcePriorVersion: Versions.length - 1 });
  });

  test.each([
    [['web', 'nosuch'], 'Error retrieving job versions: version tag nosuch not found for job web\n'],
    [
      ['web', '99'],
      'Error retrieving job versions: Unexpected response code: 404 (job "web" at version 99 not found)\n',
    ],
    [['web'], 'Job "web" has no earlier stable version. '],
    [[], 'This command takes one or two arguments: <job> [<version or tag>]\n'],
  ])('refuses %j', async (args, problem) => {
    const { run } = await start({
      [REVERT]: ({ body }) => ({
        status: 404,
        body: `job "web" at version ${(body as { readonly JobVersion: number }).JobVersion} not found`,
      }),
    });
    const { code, error } = await run('job revert', args);
    expect([code, error.startsWith(problem)]).toEqual([1, true]);
  });
});

describe('job tag', () => {
  const TAG = '/v1/job/web/versions/best of/tag';

  test('names the newest version, or another one', async () => {
    const { run, requests } = await start({ [`PUT ${TAG}`]: {} });
    const flags = ['-name=best of', '-description=runs well'];
    expect((await run('job tag apply', [...flags, 'web'])).out).toBe('Job version 3 tagged with name "best of"\n');
    expect(requests.at(-1)?.body).toEqual({ Version: 3, Description: 'runs well' });
    expect((await run('job tag apply', [...flags, '-version=0', 'web'])).out).toMatch(/^Job version 0 tagged/);
    expect(requests.at(-1)?.body).toMatchObject({ Version: 0 });
  });

  test('removes a tag', async () => {
    const { run } = await start({ [`DELETE ${TAG}`]: {} });
    expect((await run('job tag unset', ['-name=best of', 'web'])).out).toBe('Tag "best of" removed from job "web"\n');
  });

  test.each([
    ['apply', ['web'], 'A version tag name is required\n'],
    ['unset', ['web'], 'A version tag name is required\n'],
    ['apply', ['-name=x', '-version=-1', 'web'], '-version must not be negative, got -1\n'],
    ['unset', ['-name=x', 'web'], 'Error tagging job version: Unexpected response code: 404 (Invalid)\n'],
  ])('%s refuses %j', async (operation, args, problem) => {
    const { run } = await start();
    const { code, error } = await run(`job tag ${operation}`, args);
    expect([code, error.startsWith(problem)]).toEqual([1, true]);
  });
});
