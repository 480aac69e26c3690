import { afterEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { csiFileOf, csiVolumeOf } from '../testing/csi-shapes.js';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const agents: ScriptedAgent[] = [];
afterEach(() => Promise.all(agents.splice(0).map((agent) => agent.stop())));

async function start(script: Script): Promise<ScriptedAgent> {
  const agent = await startScriptedAgent(script);
  agents.push(agent);
  return agent;
}

const variable = (Path: string) => ({ Namespace: 'default', Path, Items: { password: 'sesame' } });
/** Responds like Nomad 1.4.9. */
const NOMAD: Script = {
  'GET /v1/acl/tokens': () => ({ status: 400, body: 'ACL support disabled' }),
  'GET /v1/node/pools': () => ({ status: 500, body: 'node lookup failed: index error: UUID must be 36 characters' }),
  'GET /v1/volumes': ({ query }) => ({ body: query['type'] === 'host' ? '' : [] }),
  'GET /v1/vars': [variable('a'), variable('b'), variable('deleted')],
  'GET /v1/var/a': variable('a'),
  'GET /v1/var/b': variable('b'),
};
const STEPPE: Script = {
  'GET /v1/operator/import/held': [],
  'GET /v1/operator/import': ({ query }) => ({ body: query['kind'] === 'variables' ? ['default/a', 'old'] : [] }),
  'PUT /v1/operator/import': ({ body }) => ({
    body: (body as { Objects: { Path: string }[] }).Objects.map(({ Path }) => ({
      Key: `default/${Path}`,
      Outcome: 'created',
      Reason: '',
      Omissions: [],
    })),
  }),
};

async function importing(source: Script, destination: Script = STEPPE, ...flags: readonly string[]) {
  const [nomad, steppe] = [await start(source), await start(destination)];
  const environment = { NOMAD_ADDR: nomad.address, STEPPE_ADDR: steppe.address };
  return { nomad, steppe, ...(await runInMemory(['import', 'nomad', ...flags], '', { environment })) };
}

test('an import skips what was deleted meanwhile, and names what Nomad no longer has', async () => {
  const { code, out, nomad } = await importing(NOMAD);
  expect(out).toMatch(/^Variables +2 created$/m);
  expect(out).toContain('No longer in Nomad, and kept in Steppe:\n  variable old\n');
  expect(out).not.toContain('sesame');
  expect([code, [...new Set(nomad.requests.map(({ method }) => method))]]).toEqual([0, ['GET']]);
});

test('an object that Nomad cannot read is listed, and the others are copied', async () => {
  const { code, out } = await importing({ ...NOMAD, 'GET /v1/var/a': () => ({ status: 500, body: 'key not found' }) });
  expect(out).toMatch(/^Variables +1 created, 1 not copied$/m);
  expect(out).toMatch(/Not copied:\n {2}variable default\/a: .*key not found/);
  expect(out).toContain('kept in Steppe:\n  variable old\n');
  expect(code).toBe(2);
});

test('a name that Nomad redirects is listed, and the others are copied', async () => {
  const redirect = () => ({ status: 301, headers: { Location: '/v1/job/a/b/versions?namespace=default' }, body: '' });
  const { code, out } = await importing({
    ...NOMAD,
    'GET /v1/jobs': [{ Namespace: 'default', ID: 'a//b', ParentID: '' }],
    'GET /v1/job/a//b/versions': redirect,
  });
  expect(out).toContain('job default/a//b: Nomad’s API cannot return an object with this name');
  expect(code).toBe(2);
});

test.each(['..', 'web/versions', 'api/versions', 'web/submission'])(
  'a job with the ID %s is listed as not copied',
  async (ID) => {
    const jobs = {
      'GET /v1/jobs': [{ Namespace: 'default', ID, ParentID: '' }],
      'GET /v1/job/web/versions': { Versions: [] },
      'GET /v1/job/web/submission': () => ({ status: 400, body: 'Unable to parse job submission version parameter' }),
    };
    const { code, out, nomad } = await importing({ ...NOMAD, ...jobs });
    expect([code, out]).toEqual([2, expect.stringContaining(`Not copied:\n  job default/${ID}: `)]);
    const checked = await runInMemory(['import', 'nomad', '-check', `-nomad-address=${nomad.address}`]);
    expect(checked).toMatchObject({ code: 2, out: expect.stringContaining('cannot be imported') });
  },
);

test.each([
  [0, 'will copy everything', {}],
  [2, 'variable default/a: ', { 'GET /v1/var/a': () => ({ status: 500, body: 'key not found' }) }],
  [2, 'variable default/a: ', { 'GET /v1/var/a': { ...variable('a'), Namespace: 'deleted' } }],
  [2, 'needs a management token', { 'GET /v1/acl/tokens': () => ({ status: 403, body: 'Permission denied' }) }],
  [1, 'Permission denied', { 'GET /v1/vars': () => ({ status: 403, body: 'Permission denied' }) }],
  [1, 'is a Steppe agent', STEPPE],
])('-check exits with %i, and says "%s" beside its JSON', async (code, text, script) => {
  const { address } = await start({ ...NOMAD, ...script });
  const result = await runInMemory(['import', 'nomad', '-check', '-json', `-nomad-address=${address}`]);
  expect(result).toMatchObject({ code, out: code === 1 ? '' : '[]\n', error: expect.stringContaining(text) });
});

test('a binding rule of a deleted auth method is skipped', async () => {
  const rule = { ID: 'a', AuthMethod: 'staff' };
  const acls = {
    'GET /v1/acl/tokens': [],
    'GET /v1/acl/auth-methods': [],
    'GET /v1/acl/binding-rules': [rule],
    'GET /v1/acl/binding-rule/a': rule,
  };
  expect(await importing({ ...NOMAD, ...acls })).toMatchObject({
    code: 0,
    out: expect.stringContaining('Skipped:\n  binding rule a: it grants nothing'),
  });
});

test.each(['refused', 'conflict'])('whatever has a policy whose outcome is %s is held back', async (outcome) => {
  const objects = (list: string, one: string, all: Record<string, object>): Script => {
    const named = Object.entries(all).map(([ID, rest]) => ({ ID, Name: ID, AccessorID: ID, ...rest }));
    const each = named.map((object) => [`GET /v1/acl/${one}/${object.ID}`, object]);
    return { [`GET /v1/acl/${list}`]: named, ...Object.fromEntries(each) };
  };
  const job = { Namespace: 'default', ID: 'web', ParentID: '', Version: 0 };
  const source = {
    ...NOMAD,
    ...objects('policies', 'policy', { ban: { JobACL: { Namespace: 'default', JobID: 'web' } }, all: {} }),
    ...objects('roles', 'role', { guest: { Policies: [{ Name: 'ban' }] }, staff: { Policies: [{ Name: 'all' }] } }),
    ...objects('tokens', 'token', {
      direct: { Policies: ['all', 'ban'] },
      indirect: { Policies: ['all'], Roles: [{ ID: 'guest' }] },
      free: { Policies: ['all', 'deleted'] },
    }),
    ...objects('auth-methods', 'auth-method', { sso: {}, teams: {}, ci: {} }),
    ...objects('binding-rules', 'binding-rule', {
      sibling: { AuthMethod: 'sso', BindType: 'policy', BindName: 'all' },
      guests: { AuthMethod: 'sso', BindType: 'role', BindName: 'guest' },
      computed: { AuthMethod: 'teams', BindType: 'policy', BindName: '${value.team}' },
      builds: { AuthMethod: 'ci', BindType: 'policy', BindName: 'ci-${value.team}' },
    }),
    'GET /v1/vars': [],
    'GET /v1/jobs': [job],
    'GET /v1/job/web': job,
    'GET /v1/job/web/versions': { Versions: [job] },
  };
  const sent: string[] = [];
  const { code, out } = await importing(source, {
    ...STEPPE,
    'GET /v1/operator/import': ({ query }) => ({ body: query['kind'] === 'acl-tokens' ? ['direct'] : [] }),
    'PUT /v1/operator/import': ({ body }) => ({
      body: (body as { Objects: { ID: string }[] }).Objects.map(({ ID }) => {
        sent.push(ID);
        return { Key: ID, Outcome: ID === 'ban' ? outcome : 'created', Reason: '', Omissions: [] };
      }),
    }),
  });
  expect([code, sent]).toEqual([2, ['ban', 'all', 'staff', 'free', 'sso', 'teams', 'ci', 'builds']]);
  expect(out).toMatch(/token direct .*policy "ban".*earlier import/);
  expect(out).toMatch(/job default\/web: .*policy "ban"/);
});

test('a refused token gets advice about the flags for Nomad', async () => {
  const denied = () => ({ status: 403, body: 'Permission denied' });
  const nomad = await start({ 'GET /v1/acl/tokens': denied, 'GET /v1/jobs': denied });
  const { error } = await runInMemory(['import', 'nomad', '-check', `-nomad-address=${nomad.address}`]);
  expect(error).toMatch(/Permission denied\)\nCheck NOMAD_TOKEN or -nomad-token\.\n$/);
});

test.each([
  [
    'needs a management token of Nomad',
    { ...NOMAD, 'GET /v1/acl/tokens': () => ({ status: 403, body: 'Permission denied' }) },
    STEPPE,
  ],
  ['is not a Nomad agent', {}, STEPPE],
  ['is a Steppe agent', { ...NOMAD, ...STEPPE }, STEPPE],
  ['That is Nomad', NOMAD, NOMAD],
])('nothing is sent if the answer is that it %s', async (text, source, destination) => {
  const { code, error, steppe } = await importing(source, destination);
  expect([code, error]).toEqual([1, expect.stringContaining(text)]);
  expect(steppe.requests.filter(({ method }) => method !== 'GET')).toEqual([]);
});

test('the release of a namespace leaves out batch jobs that may have finished', async () => {
  const held = (ID: string, Type: string, Periodic = false) => ({ Namespace: 'shop', ID, Type, Periodic });
  const steppe = await start({
    'GET /v1/operator/import/held': [held('web', 'service'), held('once', 'batch'), held('nightly', 'batch', true)],
    'PUT /v1/operator/import/release': [],
  });
  const { out } = await steppe.run('import release', ['-namespace=shop', '-all']);
  expect(steppe.requests.at(-1)?.body).toMatchObject({ Jobs: [{ ID: 'web' }, { ID: 'nightly' }] });
  expect(out).toMatch(/Still held.*\n {2}shop\/once\n/);
});

test.each([
  ['import nomad -check -address=http://a', '-check reads only Nomad'],
  ['import nomad -json', '-json needs -check'],
  ['import release', 'either job IDs or -all'],
  ['import release -all web', 'either job IDs or -all'],
])('%s is a usage error', async (words, text) => {
  expect(await runInMemory(words.split(' '))).toMatchObject({ code: 1, error: expect.stringContaining(text) });
});

describe('CSI volumes', () => {
  const withVolumes = (...volumes: ReturnType<typeof csiVolumeOf>[]): Script => ({
    ...NOMAD,
    'GET /v1/volumes': volumes,
    ...Object.fromEntries(volumes.map((each) => [`GET /v1/volume/csi/${each.ID}`, each])),
  });
  function filesFlag(files: Record<string, string>): string {
    const directory = createTempDirectory();
    writeFiles(directory, files);
    return `-volume-file=${directory}`;
  }

  test.each([
    ['a writer', { AccessMode: 'single-node-writer', WriteAllocs: { a: null } }, 'dead', ['single-node-writer']],
    [
      'a reader',
      { AccessMode: 'multi-node-single-writer', ReadAllocs: { a: null } },
      'dead',
      ['multi-node-reader-only'],
    ],
    ['a job without allocations', {}, 'running', ['multi-node-single-writer']],
    ['nothing', {}, 'dead', []],
  ])('the hold for %s is sent before the volume and its secrets', async (_, claims, Status, AccessModes) => {
    const data = { Type: 'csi', Source: 'db', PerAlloc: true, AccessMode: 'multi-node-single-writer' };
    const job = { Namespace: 'default', ID: 'web', Version: 0, Status, TaskGroups: [{ Volumes: { data } }] };
    const jobs = { 'GET /v1/jobs': [job], 'GET /v1/job/web': job, 'GET /v1/job/web/versions': { Versions: [job] } };
    const flag = filesFlag({ 'db.hcl': csiFileOf('db[0]'), 'web.hcl': 'job "web" { type = var.type }' });
    const { steppe, out, code } = await importing(
      { ...withVolumes(csiVolumeOf('db[0]', claims)), ...jobs },
      STEPPE,
      flag,
    );
    expect(steppe.requests.flatMap(({ body }) => body ?? []).slice(-2)).toMatchObject([
      { Kind: 'csi-holds', Objects: [{ ID: 'db[0]', AccessModes }] },
      { Kind: 'csi-volumes', Objects: [{ ID: 'db[0]', File: { Secrets: { key: 'sesame' } } }] },
    ]);
    expect([code, out.includes('default/db[0]: used by')]).toEqual([0, AccessModes.length > 0]);
    expect(out).toContain('nomad volume deregister');
  });

  test.each([
    ['Nomad has no CSI volume other', { 'a.hcl': csiFileOf('other') }],
    ['it needs a namespace', { 'a.hcl': csiFileOf('twin') }],
    ['is not that of Nomad’s volume', { 'a.hcl': csiFileOf('db', 'external_id = "other"') }],
    ['describes the same volume', { 'a.hcl': csiFileOf('db'), 'b.hcl': csiFileOf('db') }],
  ])('a file is not used if the report says "%s"', async (text, files) => {
    const { address } = await start(
      withVolumes(csiVolumeOf('db'), csiVolumeOf('twin', { Namespace: 'a' }), csiVolumeOf('twin')),
    );
    const { code, out } = await runInMemory([
      'import',
      'nomad',
      '-check',
      `-nomad-address=${address}`,
      filesFlag(files),
    ]);
    expect([code, out]).toEqual([2, expect.stringContaining(text)]);
    expect(out).toContain('CSI volume default/db lacks its secrets');
  });

  test('a hold is listed, and can be ended without Nomad', async () => {
    const { run, requests } = await start({
      ...STEPPE,
      'GET /v1/operator/import': ['shop/db'],
      'PUT /v1/operator/import': [{ Outcome: 'updated' }],
    });
    expect((await run('import status')).out).toContain('\n  shop/db\n');
    expect(await run('import release', ['-namespace=shop', '-volume=db'])).toMatchObject({
      out: 'Released CSI volume shop/db\n',
      error: expect.stringContaining('nomad volume deregister'),
    });
    expect(requests.at(-1)?.body).toMatchObject({ Objects: [{ Namespace: 'shop', ID: 'db', AccessModes: [] }] });
  });
});
