import { describe, expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { INGRESS_DEFAULTS, ingressSettingsOf } from '@steppe/apps/internal';
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { jsonField } from '../shared/json-field.js';
import { startScriptedAgent, type Script, type SeenRequest } from '../testing/scripted-agent.js';

const DEFAULTS = { namespaces: ['default'], driver: 'exec', source: 'traefik', email: '', server: '', ca: '' };
const VOLUME = { ID: 'v', Name: 'certificates', NodeID: 'aa', PluginID: 'mkdir' };
const POLICY = '/v1/acl/policy/steppe-ingress';
const JOB = '/v1/job/steppe-ingress';
const SPARE = '/v1/volume/host/v';
const SANDBOX = { 'driver.node.isolation': 'sandbox' };
const CONTROLLER = { controller: { source: 'upload::x', module: 'main.mjs', isIssuer: true } };
const CREATE = 'PUT /v1/volume/host/create';

const fails =
  (status: number, body = 'refused') =>
  () => ({ status, body });
const mounting = (changes: object = {}) => ({
  TaskGroups: [{ Volumes: { certificates: { Type: 'host', Source: 'certificates', ...changes } } }],
});
const granting = (names: readonly string[], Capabilities = ['read-job']): Script => ({
  [`GET ${POLICY}`]: { RulesJSON: { Namespaces: names.map((Name) => ({ Name, Capabilities })) } },
});
const node = (ID: string, CreateIndex: number, changes: object = {}) => ({
  ID,
  Name: ID,
  CreateIndex,
  Status: 'ready',
  SchedulingEligibility: 'eligible',
  Attributes: SANDBOX,
  ...changes,
});
const nodeWith = (changes: object): Script => ({ 'GET /v1/node/aa': node('aa', 3, changes) });
const volumes = (...all: readonly object[]): Script => ({
  'GET /v1/volumes': all.map((each) => ({ ...VOLUME, ...each })),
});

function version(namespaces: readonly string[], state: object = { Stable: true }, settings: object = {}) {
  const Meta = { steppe_ingress: JSON.stringify({ ...DEFAULTS, namespaces, ...CONTROLLER, ...settings }) };
  return { Stop: false, JobModifyIndex: 9, Meta, ...mounting(), ...state };
}

const CA = new X509Certificate(rootCertificates[0] ?? '').toString().trim();

/** @param Versions - none for a region that has never had an ingress */
async function run(command: string, flags: readonly string[], Versions = [version(['default'])], script: Script = {}) {
  const agent = await startScriptedAgent({
    ...volumes(),
    ...(Versions[0] && {
      [`GET ${JOB}`]: Versions[0],
      [`GET ${JOB}/versions`]: { Versions },
      'GET /v1/namespace/steppe-ingress': {},
      ...granting(['default', 'other']),
      ...volumes({}),
    }),
    'GET /v1/namespace/default': {},
    'GET /v1/namespace/other': {},
    'GET /v1/nodes': [
      node('bb', 4),
      node('aa', 3),
      node('cc', 1, { Status: 'down' }),
      node('dd', 2, { SchedulingEligibility: 'ineligible' }),
    ],
    ...nodeWith({}),
    'GET /v1/node/bb': node('bb', 4),
    '*': ({ path }) => (path.startsWith('/v1/upload/') ? { body: {} } : { status: 404, body: 'not found' }),
    'PUT /v1/namespace/steppe-ingress': {},
    [CREATE]: { Volume: VOLUME },
    'GET /v1/volume/host/v': { State: 'ready' },
    [`PUT ${JOB}/plan`]: {},
    [`PUT ${POLICY}`]: {},
    [`DELETE ${POLICY}`]: {},
    [`DELETE ${JOB}`]: { EvalID: 'e' },
    'PUT /v1/jobs': { EvalID: 'e' },
    'GET /v1/evaluation/e': { ID: 'e', JobID: 'steppe-ingress', Status: 'complete', FailedTGAllocs: { proxy: {} } },
    'GET /v1/evaluation/e/allocations': [],
    ...script,
  });
  const result = await agent.run(command === 'upgrade' ? command : `ingress ${command}`, flags, `a key\n${CA}\n`);
  await agent.stop();
  const writes = agent.requests.filter(({ method, path }) => method !== 'GET' && !/\/plan$|^\/v1\/upload\//.test(path));
  const bodies = Object.fromEntries(writes.map(({ method, path, body }) => [`${method} ${path}`, body]));
  const registered = bodies['PUT /v1/jobs'];
  const job = jsonField(registered, 'Job') as Job | undefined;
  // Each request is for the namespace of the ingress, and none purges or forces anything.
  const isExempt = (path: string) => path === `${JOB}-trial` || (path === SPARE && `DELETE ${SPARE}` in script);
  for (const { query } of writes.filter(({ path }) => !isExempt(path)))
    expect({ purge: 'false', ...query }).toEqual({ purge: 'false', namespace: 'steppe-ingress' });
  return {
    ...result,
    bodies,
    writes: Object.keys(bodies),
    deletions: writes.filter(({ method }) => method === 'DELETE'),
    registered,
    group: job?.TaskGroups?.[0],
    settings: ingressSettingsOf(job),
    rules: jsonField(bodies[`PUT ${POLICY}`], 'Rules'),
  };
}

const refusal = (text: string, writes: readonly string[] = []) => ({
  code: 1,
  error: expect.stringContaining(text),
  writes,
});

const policyText = (names: readonly string[]) =>
  expect.stringMatching(
    new RegExp(`^${names.map((name) => `namespace "${name}" {[^}]+}\\s+`).join('')}namespace "steppe-ingress"`),
  );

const BOTH = ['default', 'other'];
const UNSTABLE = { Stable: false };
const NONE = { controller: undefined };
const RUNNING = {
  [`GET ${JOB}/allocations`]: [{ ID: 'r', NodeID: 'aa', ClientStatus: 'running', DesiredStatus: 'run' }],
};
const SUCCEEDS = { 'PUT /v1/jobs': { EvalID: '' } };
const withGroup = (fields: object) => ({ Stable: true, TaskGroups: [{ ...mounting().TaskGroups[0], ...fields }] });
const grant = (namespace: string, app = '', domain = 'a.example.com') => ({ domain, namespace, app });
const trusting = (...names: readonly string[]) => ({
  terms: names.map((namespace) => ({ namespace, trust: ['all'] })),
});

// Each command is for the namespace `default`, and the newest version comes first.
test.each([
  ['enable', 'beside another namespace', true, [version(['other'])]],
  ['enable', 'after a finished removal', true, [version(['default']), version(BOTH)]],
  ['enable', 'after a failed removal', false, [version(['default'], UNSTABLE), version(BOTH)]],
  ['enable', 'after the removal of the last one', false, [version(['other'], { Stop: true }), version(['other'])]],
  ['disable', 'beside another namespace', false, [version(BOTH)]],
  ['disable', 'during the addition', false, [version(BOTH, UNSTABLE), version(['other'])]],
])('ingress %s %s may be rolled back: %s', async (command, _, AutoRevert, Versions) => {
  expect(await run(command, ['-detach'], Versions)).toMatchObject({
    code: 0,
    registered: { Job: { TaskGroups: [{ Update: { AutoRevert } }] } },
  });
});

test.each([
  ['the same rights', true, [], version(BOTH, undefined, { grants: [grant('other')], ...trusting('default') })],
  ['a withdrawn grant', false, [], version(BOTH, undefined, { grants: [grant('default')] })],
  ['withdrawn trust', false, ['-trust=forwardauth'], version(BOTH, undefined, trusting('default'))],
  ['a canary', false, [], version(BOTH, withGroup({ Update: { Canary: 1 } }))],
])('a change may be rolled back to a version with %s: %s', async (_, AutoRevert, flags, stable) => {
  const newest = version(BOTH, UNSTABLE, { grants: [grant('other')], ...(flags.length === 0 && trusting('default')) });
  expect((await run('enable', ['-detach', ...flags], [newest, stable])).group?.Update).toMatchObject({ AutoRevert });
});

test('ingress enable claims no success that it has not seen', async () => {
  expect((await run('enable', ['-detach'])).out).toContain('will serve');
  expect(await run('enable', [])).toMatchObject({
    code: 2,
    out: expect.not.stringContaining('serves'),
    error: expect.stringMatching(/has not succeeded\.\n$/),
  });
});

describe('ingress enable', () => {
  const IMAGE = INGRESS_DEFAULTS.image;
  const ENGINES = { docker: { Healthy: true }, podman: { Healthy: true } };

  test('first creates a namespace, a volume on the oldest usable node, and a policy for the job alone', async () => {
    const { bodies, writes, settings, group } = await run('enable', ['-detach'], []);
    expect(writes).toEqual(['PUT /v1/namespace/steppe-ingress', CREATE, `PUT ${POLICY}`, 'PUT /v1/jobs']);
    expect(bodies).toMatchObject({
      [CREATE]: { Volume: { Name: 'certificates', NodeID: 'aa' } },
      [`PUT ${POLICY}`]: {
        Rules: policyText(['default']),
        JobACL: { Namespace: 'steppe-ingress', JobID: 'steppe-ingress' },
      },
      'PUT /v1/jobs': {
        EnforceIndex: true,
        JobModifyIndex: 0,
        Job: { ID: 'steppe-ingress', Namespace: 'steppe-ingress', Priority: 80 },
      },
    });
    expect(settings).toEqual({ ...DEFAULTS, controller: expect.objectContaining({ isIssuer: true }) });
    expect(group).toMatchObject({
      Networks: [{ ReservedPorts: [{ Value: 80 }, { Value: 443 }, { Value: 4_680 }] }],
      Tasks: [
        {
          Config: {
            command: 'traefik',
            args: expect.arrayContaining([
              '--providers.nomad.endpoint.address=unix:///certificates/catalog.sock',
              '--providers.nomad.exposedByDefault=false',
            ]),
          },
        },
        { Name: 'controller' },
        { Name: 'wait' },
      ],
    });
  });

  test.each([
    [[], ENGINES, 'docker', IMAGE],
    [[], { ...ENGINES, docker: { Healthy: false } }, 'podman', IMAGE],
    [['-image=own'], ENGINES, 'docker', 'own'],
    [['-program=/own'], ENGINES, 'exec', '/own'],
  ])('with %j and the drivers %j uses %s', async (flags, Drivers, driver, source) => {
    expect(await run('enable', ['-detach', ...flags], [], nodeWith({ Drivers }))).toMatchObject({
      settings: { driver, source },
    });
  });

  test('takes a node, and only the certificates of a file', async () => {
    const { bodies, settings } = await run('enable', ['-detach', '-node=bb', '-acme-ca=-'], []);
    expect([bodies[CREATE], settings?.ca.trim()]).toMatchObject([{ Volume: { NodeID: 'bb' } }, CA]);
  });

  test('keeps the settings that no flag changes', async () => {
    const earlier = { source: '/own', email: 'a@example.com', server: 'https://acme.example.com', ca: CA };
    const again = (...flags: string[]) =>
      run('enable', ['-detach', ...flags], [version(['other'], {}, earlier)], nodeWith({ Drivers: ENGINES }));
    expect(await again()).toMatchObject({
      settings: { ...earlier, driver: 'exec', namespaces: BOTH },
      registered: { JobModifyIndex: 9 },
      writes: [`PUT ${POLICY}`, 'PUT /v1/jobs'],
    });
    expect(await again('-email=', '-acme-server=', '-image=new', '-namespace=other')).toMatchObject({
      settings: { email: '', server: '', driver: 'docker', source: 'new', namespaces: ['other'] },
    });
  });

  test.each([
    ['that is ready', {}],
    ['that is gone with its volume', volumes()],
  ])('moves with its settings from a node %s', async (_, script) => {
    const earlier = { source: '/own', memory: 700, readTimeout: '1h' };
    const { bodies, settings, group } = await run(
      'enable',
      ['-detach', '-node=bb'],
      [version(['default'], {}, earlier)],
      script,
    );
    const Volume = { NodeID: 'bb', Name: group?.Volumes?.['certificates']?.Source };
    expect([settings, bodies[CREATE], group?.Update]).toMatchObject([earlier, { Volume }, { AutoRevert: false }]);
  });

  test.each([
    ['deletes the old volume', [], SUCCEEDS, ['false']],
    ['forces that on a lost node', [], { ...SUCCEEDS, ...nodeWith({ Status: 'down' }) }, ['true']],
    ['keeps it after a failure', [], {}, []],
    ['keeps it with -detach', ['-detach'], SUCCEEDS, []],
    ['keeps it if the ingress stays', ['-node=aa'], SUCCEEDS, []],
  ])('a move %s', async (_, flags, script, forced) => {
    const { deletions } = await run('enable', ['-node=bb', ...flags], undefined, {
      ...script,
      [`DELETE ${SPARE}`]: {},
    });
    expect(deletions.map(({ query }) => query['force'] ?? 'false')).toEqual(forced);
  });

  test('moves a running ingress with a canary, and then stores a version without one', async () => {
    const canaries: unknown[] = [];
    const register: Script[string] = ({ body }: SeenRequest) => {
      canaries.push((jsonField(body, 'Job') as Job).TaskGroups?.[0]?.Update?.Canary ?? 0);
      return { body: { EvalID: '' } };
    };
    await run('enable', ['-node=bb'], undefined, { ...RUNNING, 'PUT /v1/jobs': register, [`DELETE ${SPARE}`]: {} });
    expect(canaries).toEqual([1, 0]);
  });

  test('gives a namespace its share and trust, and forgets those of namespaces that have left', async () => {
    const termsAfter = async (...flags: string[]) =>
      (
        await run(
          'enable',
          ['-detach', ...flags],
          [version(['other'], {}, trusting('default', 'other', 'gone'))],
          granting(['other']),
        )
      ).settings?.terms;
    const { terms } = trusting('other');
    expect(await termsAfter()).toEqual(terms);
    expect(
      await termsAfter('-max-routes=1', '-max-tags-kib=2', '-max-domains=3', '-max-orders=4', '-trust=None'),
    ).toEqual([...terms, { namespace: 'default', routes: 1, tagsKib: 2, domains: 3, orders: 4, trust: [] }]);
  });

  test.each([
    ['a new proxy', [], [], 1_536],
    ['a running one', [], [version(BOTH, withGroup({ Tasks: [{ Resources: { MemoryMB: 700 } }] }), CONTROLLER)], 700],
    ['one with -memory', ['-memory=128'], [], 128],
  ])('chooses the memory of %s', async (_, flags, Versions, MemoryMB) => {
    const { group } = await run('enable', ['-detach', ...flags], Versions, {
      ...RUNNING,
      ...nodeWith({ NodeResources: { Memory: { MemoryMB: 16_000 } } }),
    });
    expect(group?.Tasks?.[0]?.Resources).toMatchObject({ MemoryMB });
  });

  test('takes less memory on a small node, and says so', async () => {
    expect(
      await run('enable', ['-detach'], [], nodeWith({ NodeResources: { Memory: { MemoryMB: 1_000 } } })),
    ).toMatchObject({
      error: expect.stringContaining('the proxy has 400 MiB'),
      group: { Tasks: [{ Resources: { MemoryMB: 400 }, Env: { GOMEMLIMIT: '340MiB' } }, {}, {}] },
    });
  });

  test.each([
    [{ memory: 1 }, true],
    [{ 'network: reserved port collision': 1 }, false],
  ])('whether it takes less memory after a plan that lacks %j', async (DimensionExhausted, isSmaller) => {
    const { error } = await run('enable', ['-detach'], [], {
      [`PUT ${JOB}/plan`]: { FailedTGAllocs: { proxy: { DimensionExhausted } } },
    });
    expect(error.includes('the proxy has 256 MiB')).toBe(isSmaller);
  });

  test.each([
    ['172.31.0.5', true],
    ['fd00::5', true],
    ['203.0.113.10', false],
  ])('whether it calls the address %s private', async (address, isPrivate) => {
    const { out } = await run(
      'enable',
      ['-detach'],
      [],
      nodeWith({ Attributes: { ...SANDBOX, 'unique.network.ip-address': address } }),
    );
    expect(out.includes('That address is private')).toBe(isPrivate);
  });

  test('warns of an email address that Let’s Encrypt refuses', async () => {
    expect(await run('enable', ['-detach', '-email=ops@example.com'])).toMatchObject({
      code: 0,
      error: expect.stringContaining('refuses an -email'),
    });
  });

  describe('with a trial of Traefik', () => {
    const EARLIER = { driver: 'docker', source: 'docker.io/library/traefik:v3.7' };

    async function enable(flags: readonly string[], earlier: object, script: Script = {}) {
      const jobs: Job[] = [];
      const agent = await startScriptedAgent({
        ...granting(['default']),
        ...volumes({}),
        ...nodeWith({ Drivers: ENGINES }),
        [`GET ${JOB}`]: version(['default'], {}, earlier),
        [`GET ${JOB}/allocations`]: [],
        'GET /v1/nodes': [],
        [`GET ${JOB}-trial/allocations`]: [{ ID: 't', CreateIndex: 1, ClientStatus: 'complete' }],
        [`GET ${JOB}-trial/evaluations`]: [],
        'GET /v1/client/fs/logs/t': () => ({ body: 'Version:      3.7.2\n' }),
        'PUT /v1/jobs': ({ body }) => (
          jobs.push(jsonField(body, 'Job') as Job), { body: { EvalID: 'e', JobModifyIndex: 1 } }
        ),
        '*': {},
        ...script,
      });
      const result = await agent.run('ingress enable', flags);
      await agent.stop();
      const [trial, proxy] = jobs.map((job) => job.TaskGroups?.[0]?.Tasks?.[0]);
      return { ...result, trial, proxy, settings: ingressSettingsOf(jobs[1]) };
    }

    test.each([
      ['the default of 0.5.0', EARLIER, IMAGE],
      ['an earlier default', { ...EARLIER, source: 'old', isDefaultImage: true }, IMAGE],
      ['a newer default', { ...EARLIER, source: 'new', isDefaultImage: true, version: '9.0.0' }, 'new'],
      ['an image of the user', { ...EARLIER, isDefaultImage: false }, EARLIER.source],
    ])('pulls and tries the image that follows %s, and restarts', async (_, earlier, image) => {
      expect(await enable(['-detach', '-update'], earlier)).toMatchObject({
        code: 0,
        error: expect.stringContaining('3.7.2 has known security holes'),
        trial: { Config: { image, force_pull: true } },
        proxy: { Config: { image }, Env: { STEPPE_UPDATES: '1' } },
        settings: { version: '3.7.2' },
      });
    });

    test.each([
      ['3.5.0', 1, /needs Traefik 3\.6 or later/],
      ['3.7.1', 0, /Traefik 3\.7\.1, a visitor can make the request log lose lines/],
      ['3.7.23', 0, /^$/],
    ])('-request-log finds Traefik %s, and ends with %d', async (release, code, error) => {
      const script = {
        'GET /v1/client/fs/logs/t': () => ({ body: `Version:      ${release}\n` }),
        'PUT /v1/jobs': { EvalID: '', JobModifyIndex: 1 },
      };
      expect(await enable(['-request-log'], {}, script)).toMatchObject({ code, error: expect.stringMatching(error) });
    });

    test('keeps the ingress if the trial fails', async () => {
      const failed = { [`GET ${JOB}-trial/allocations`]: [{ ID: 't', CreateIndex: 1, ClientStatus: 'failed' }] };
      expect(await enable(['-detach', '-update'], {}, failed)).toMatchObject({ code: 1, proxy: undefined });
    });
  });

  test('shows that the request log is off', async () => {
    expect((await run('status', [])).out).toMatch(/Request Log += off/);
    expect((await run('status', [], [])).out).toContain('The ingress is off');
  });

  test('does not bring back the namespaces of a stopped ingress', async () => {
    expect(await run('enable', ['-detach'], [version(['other'], { Stop: true })])).toMatchObject({
      settings: DEFAULTS,
    });
  });

  test.each([
    ['-image=a -program=b', 'cannot be used with'],
    ['-program=', 'must not be empty'],
    ['-acme-server=http://acme.example.com', 'https://'],
    ['-email=nobody', 'email address'],
    ['-acme-ca=/dev/null', 'no certificate'],
    ['-namespace=*', 'Name one namespace'],
    ['-namespace=absent', 'no namespace "absent"'],
    ['-image=a', 'runs no containers'],
    ['-node=cc', 'Pass -node with another'],
    ['-memory=64', 'at least 128'],
    ['-max-orders=0', 'at least 1'],
    ['-trust=all,none', 'or only none'],
    ['-read-timeout=90', 'duration'],
    ['-trusted-proxies=10.0.0.0/33', 'takes IP addresses'],
    ['-node=ee', 'No node(s)'],
  ])('refuses %s', async (flags, text) => {
    expect(await run('enable', flags.split(' '))).toMatchObject(refusal(text));
  });

  test.each<[string, Script, number]>([
    ['needs a management token', { [`GET ${JOB}`]: fails(403) }, 0],
    ['needs a management token', { [`GET ${POLICY}`]: fails(403) }, 0],
    ['no node that is ready', { 'GET /v1/nodes': [] }, 0],
    ['Run its agent as root', nodeWith({ Attributes: {} }), 0],
    ['did not create the volume', volumes({ PluginID: '' }), 0],
    ['several volumes', volumes({}, { NodeID: 'bb' }), 0],
    ['Error creating the namespace', { 'PUT /v1/namespace/steppe-ingress': fails(403) }, 1],
    ['Error creating the volume', { [CREATE]: fails(400) }, 2],
    ['cannot be placed', { [`PUT ${JOB}/plan`]: { FailedTGAllocs: { proxy: {} } } }, 2],
    ['Error applying the policy', { [`PUT ${POLICY}`]: fails(403) }, 3],
    ['run it again', { 'PUT /v1/jobs': fails(400, 'Enforcing job modify index') }, 4],
  ])('ends at the error "%s"', async (text, script, writes) => {
    const result = await run('enable', ['-detach'], [], script);
    expect([result.code, result.error, result.writes.length]).toEqual([1, expect.stringContaining(text), writes]);
  });

  test('is not led to a node by a volume with a similar name', async () => {
    const { bodies } = await run('enable', ['-detach'], [], volumes({ Name: 'certificates2', NodeID: 'bb' }));
    expect(bodies[CREATE]).toMatchObject({ Volume: { Name: 'certificates', NodeID: 'aa' } });
  });

  test('avoids the name of a volume of another namespace, and finds its own again', async () => {
    const { bodies, group } = await run('enable', ['-detach'], [], nodeWith({ HostVolumes: { certificates: {} } }));
    const Source = group?.Volumes?.['certificates']?.Source;
    expect([Source, bodies[CREATE]]).toMatchObject([
      expect.stringMatching(/^certificates-/),
      { Volume: { Name: Source } },
    ]);
    for (const command of ['enable', 'disable'])
      expect(
        await run(command, ['-detach'], [version(BOTH, mounting({ Source }))], volumes({ Name: Source })),
      ).toMatchObject({ registered: { Job: mounting({ Source }) } });
  });
});

describe('upgrade -jobs', () => {
  const upgrade = (settings: object, script: Script = {}) =>
    run('upgrade', ['-jobs'], [version(BOTH, undefined, { email: 'a@b.test', ...settings })], {
      ...SUCCEEDS,
      'GET /v1/acl/token/self': { Type: 'management' },
      'GET /v1/agent/members': { Members: [] },
      'GET /v1/jobs': [],
      'GET /v1/acl/policies': [],
      'GET /v1/allocations': [],
      ...script,
    });
  const image = (tag: string, more = {}) => ({ driver: 'docker', source: `docker.io/library/traefik:${tag}`, ...more });

  test.each([
    ['another safe controller', {}, false],
    ['no controller', NONE, true],
    ['the controller of 0.5.0', { controller: { source: 'upload::x', module: 'main.mjs' } }, true],
    ['a default image with holes', image('v3.7.1', { isDefaultImage: true }), true],
    ['a default image of an unknown release', image('v3.7'), true],
    ['a default image of a safe release', image('v3.7', { version: '3.7.999' }), false],
    ['a newer default image', image('v9.0.0', { isDefaultImage: true }), false],
    ['an image of the user', image('v3.7.1', { isDefaultImage: false }), false],
  ])('whether it restarts an ingress with %s', async (_, settings, restarts) => {
    const { out, writes } = await upgrade(settings, nodeWith({ Drivers: { docker: { Healthy: true } } }));
    expect([out.includes('Renewing the ingress'), writes.length > 0]).toEqual([restarts, restarts]);
  });

  test('keeps the settings, and changes nothing the second time', async () => {
    const { settings = {}, code } = await upgrade(NONE);
    expect([code, settings]).toMatchObject([
      0,
      { namespaces: BOTH, email: 'a@b.test', controller: { isIssuer: true } },
    ]);
    expect(await upgrade(settings)).toMatchObject({ code: 0, writes: [] });
  });

  test('goes on after failures, and names each', async () => {
    const { code, error, writes } = await upgrade(NONE, {
      ...nodeWith({ Attributes: {} }),
      'GET /v1/job/steppe-notifications': fails(400),
    });
    expect([code, writes]).toEqual([1, []]);
    expect(error).toMatch(/needs the sandbox[^]*Not renewed: the ingress, the watcher\./);
  });

  test.each<[string, Script]>([
    ['no management token', { 'GET /v1/acl/token/self': { Type: 'client' } }],
    ['runs version 0.6.0', { 'GET /v1/nodes': [node('aa', 3, { Version: '2+steppe.0.6.0' })] }],
  ])('renews nothing with the reason "%s"', async (text, script) => {
    expect(await upgrade(NONE, script)).toMatchObject(refusal(text));
  });
});

describe.each([['enable'], ['disable'], ['allow', 'a.example.com']])(
  'ingress %s without a controller',
  (command, ...args) => {
    const change = (script: Script) => run(command, ['-detach', ...args], [version(BOTH, {}, NONE)], script);

    test('adds one, and copies the certificates of the running Traefik', async () => {
      expect(await change(RUNNING)).toMatchObject({
        code: 0,
        // The scripted agent runs no commands.
        error: expect.stringContaining('could not be copied'),
        group: { Tasks: [{}, { Name: 'controller' }, {}] },
      });
    });

    test('changes nothing on a node without the sandbox', async () => {
      expect(await change(nodeWith({ Attributes: {} }))).toMatchObject(refusal('ingress enable -node=NODE'));
    });
  },
);

describe('ingress disable', () => {
  const STOP = [`DELETE ${POLICY}`, `DELETE ${JOB}`];

  test('stops the ingress after the last namespace, and keeps its volume', async () => {
    const stored = [version(['default'], {}, NONE)];
    expect(await run('disable', ['-detach'], stored, nodeWith({ Attributes: {} }))).toMatchObject({
      code: 0,
      writes: STOP,
    });
  });

  test.each([
    [{}, false],
    [{ isIssuer: true }, true],
  ])('with a controller that has %j, whether it stays is %s', async (changes, stays) => {
    const controller = { source: 'upload::x', module: 'main.mjs', ...changes };
    const { group, error } = await run('disable', ['-detach'], [version(BOTH, {}, { controller })]);
    expect(group?.Tasks?.map(({ Name }) => Name)).toEqual(['traefik', 'controller', 'wait']);
    expect([JSON.stringify(group).includes('upload::x'), error.includes('restarts')]).toEqual([stays, !stays]);
  });

  test('keeps the memory, and lets a controller write only certificates', async () => {
    const Tasks = [{ Resources: { MemoryMB: 700 } }];
    const { group, rules } = await run('disable', ['-detach'], [version(BOTH, withGroup({ Tasks }), CONTROLLER)]);
    expect(group?.Tasks?.[0]).toMatchObject(Tasks[0] ?? {});
    expect(String(rules).replaceAll(/\s+/g, ' ')).toBe(
      'namespace "other" { capabilities = ["read-job"] } namespace "steppe-ingress" { variables { path "certificates/*" { capabilities = ["list","read","write","destroy"] } } } node { policy = "read" } ',
    );
  });

  test('refuses a namespace that is not served', async () => {
    expect(await run('disable', ['-namespace=third'])).toMatchObject(refusal('No ingress serves'));
    expect(await run('disable', [], [])).toMatchObject(refusal('No ingress serves'));
  });

  test('withdraws a permission that the job no longer lists', async () => {
    expect(await run('disable', ['-detach'], [version(['other'])])).toMatchObject({ rules: policyText(['other']) });
    expect(await run('disable', [], [], granting(['default']))).toMatchObject({
      code: 0,
      writes: [`DELETE ${POLICY}`],
    });
  });

  test('stops nothing if it cannot delete the policy, unless ACLs are off', async () => {
    const after = (reply: Script[string]) => run('disable', ['-detach'], undefined, { [`DELETE ${POLICY}`]: reply });
    expect(await after(fails(403))).toMatchObject(refusal('refused', [`DELETE ${POLICY}`]));
    expect(await after(fails(400, 'ACL support disabled'))).toMatchObject({ code: 0, writes: STOP });
  });
});

test('ingress allow keeps the request log, and adds nothing to the job of an ingress without one', async () => {
  const jobWith = async (settings: object): Promise<string> => {
    const stored = version(['default'], undefined, { ...CONTROLLER, ...settings });
    return JSON.stringify((await run('allow', ['-detach', 'a.example.com'], [stored])).registered);
  };
  expect(await jobWith({ requestLog: true })).toContain('--accessLog.otlp');
  expect(await jobWith({})).not.toMatch(/accessLog|OTEL|request_?log|maxHeaderBytes/i);
});

describe('ingress allow', () => {
  const [OWNER, GUEST, ELSEWHERE] = [grant('other', 'blog'), grant('third'), grant('default', '', 'b.example.com')];
  const allow = (flags: string, grants: readonly object[], settings: object = CONTROLLER, state = {}) =>
    run('allow', ['-detach', ...flags.split(' ')], [version(BOTH, state, { ...settings, grants })]);

  test.each([
    ['A.example.com.', [OWNER, GUEST, ELSEWHERE, grant('default')]],
    ['-app=shop a.example.com', [GUEST, ELSEWHERE, grant('default', 'shop')]],
    ['-remove a.example.com', [OWNER, GUEST, ELSEWHERE]],
    ['-remove -namespace=third a.example.com', [OWNER, ELSEWHERE, grant('default')]],
  ])('%s changes only the grants that it must', async (flags, grants) => {
    expect(await allow(flags, [OWNER, GUEST, ELSEWHERE, grant('default')])).toMatchObject({
      settings: { grants, namespaces: BOTH },
      rules: expect.not.stringContaining('third'),
    });
  });

  test.each([
    ['*.example.com', 'Name a domain', CONTROLLER, {}],
    ['-remove', 'Name a domain', CONTROLLER, {}],
    ['-remove a.example.com', 'has no permission', CONTROLLER, {}],
    ['-namespace=third a.example.com', 'No ingress serves', CONTROLLER, {}],
    ['-remove -namespace=other a.example.com', 'No ingress serves', CONTROLLER, { Stop: true }],
  ])('refuses %s with "%s"', async (flags, text, settings, state) => {
    expect(await allow(flags, [OWNER], settings, state)).toMatchObject(refusal(text));
  });
});

describe.each([
  ['enable', BOTH],
  ['disable', ['other']],
])('with a job that another token may have written, ingress %s', (command, namespaces) => {
  test('grants no namespace that the policy lacks', async () => {
    expect(await run(command, ['-detach'], [version([...BOTH, 'secret', '*'])])).toMatchObject({
      code: 0,
      rules: policyText(namespaces),
      settings: { namespaces },
      error: expect.stringContaining('"secret", "*"'),
    });
    const { rules } = await run(command, ['-detach'], [version(BOTH)], granting(BOTH, ['deny']));
    expect(rules ?? '').not.toContain('other');
  });

  test('keeps every valid name without ACLs', async () => {
    const off = fails(400, 'ACL support disabled');
    expect(
      await run(command, ['-detach'], [version([...BOTH, '*'])], { [`GET ${POLICY}`]: off, [`PUT ${POLICY}`]: off }),
    ).toMatchObject({ code: 0, settings: { namespaces } });
  });

  test('does not trust a job that has never mounted a volume of the ingress', async () => {
    const job = version(BOTH, mounting({ Source: 'own' }));
    expect(await run(command, ['-detach'], [job], volumes())).toMatchObject(refusal('not trusted'));
  });

  test.each([{ Source: 'own' }, { ReadOnly: true }, { Type: 'csi' }, { PerAlloc: true }])(
    'does not give the keys to a program whose volume has %j',
    async (changes) => {
      expect(await run(command, ['-detach'], [version(BOTH, mounting(changes))])).toMatchObject(refusal('not trusted'));
    },
  );
});
