import { expect, test } from '@jest/globals';
import { UnexpectedResponse, type ApiClient, type AppRelease } from '@steppe/api';
import { specOfJob } from '../earlier/spec-of-job.js';
import type { AppState } from '../record/app-state.js';
import { readTrust } from '../record/trusted-releases.js';
import { keptSettings } from './kept-settings.js';
import type { BuildRequest } from './project-build.js';

const BUILDERS = ['management', 'own', 'other', '', undefined];
const own = () => Promise.resolve({ AccessorID: 'own' });
const noToken = () => Promise.reject(Object.create(UnexpectedResponse.prototype) as Error);

async function listTrusted(get: () => Promise<object>): Promise<unknown> {
  const Releases = BUILDERS.map((Builder) => ({ Builder }) as AppRelease);
  const app = { record: { Releases } } as unknown as AppState;
  const trusts = await readTrust({ get } as unknown as ApiClient, app);
  return [...Releases, undefined].filter(trusts).map((each) => each?.Builder);
}

test('only what the own token or a management token has built is trusted', async () => {
  expect(await listTrusted(own)).toStrictEqual(['management', 'own']);
  expect(await listTrusted(noToken)).toStrictEqual(['management']);
  await expect(listTrusted(() => Promise.reject(new Error('offline')))).rejects.toThrow('offline');
});

function jobWith(Version: number, Tags: readonly string[], Value: number, entry: string) {
  const keys = [`NODE_OPTIONS-170000000000${Version}`, 'PATH-1700000000000', `URL-170000000000${Version}`];
  const Env = Object.fromEntries(keys.map((key) => [key.slice(0, -14), `\${secret.env.${key}}`]));
  const web = { Name: 'web', Services: [{ Tags }], Networks: [{ ReservedPorts: [{ Value }] }], Tasks: [{ Env }] };
  return { ID: 'shop', Version, Meta: { steppe_deploy_entry: entry }, TaskGroups: [web] };
}

/** The version 0 is trusted. The job of the version 1 is not, and its specification claims other settings. */
function keep(claimed: object, request: object = {}) {
  const job = jobWith(1, ['ours', 'theirs'], 81, 'b.js');
  const spec = specOfJob(job as never);
  const app = {
    job,
    spec: { ...spec, settings: { ...spec.settings, ...claimed } },
    versions: [job, jobWith(0, ['ours', 'old'], 80, 'a.js')],
    record: { Releases: [{ Version: 1 }, { Version: 0 }] },
  } as unknown as AppState;
  return keptSettings(app, (release) => release?.Version === 0, { settings: {}, ...request } as BuildRequest);
}

test.each([
  [80, 80],
  [81, 81],
  [22, 0],
])('of the claimed port %i, %i stays, with the tags that the job or a trusted release has', (claimed, port) => {
  const { spec } = keep({ port: claimed, tags: ['old', 'theirs', 'hidden'] });
  expect(spec?.settings).toMatchObject({ port, tags: ['old', 'theirs'] });
});

test.each([
  [{}, 'the tag "theirs", the port 81, the entry point b.js, the value NODE_OPTIONS'],
  [{ settings: { tags: [], entry: '' } }, 'the port 81, the value NODE_OPTIONS'],
  [{ settings: { port: 0, web: 'a' }, values: new Map(), replacesValues: true }, 'the tag "theirs"'],
  [{ settings: { tags: [], port: 0, entry: '' }, values: new Map([['NODE_OPTIONS', '']]) }, undefined],
])('a deployment with %j warns that it keeps %s', (request, kept) => {
  expect(keep({}, request).warnings.map((text) => /keeps (.*), which/.exec(text)?.[1])).toEqual(kept ? [kept] : []);
});
