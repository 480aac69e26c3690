import { afterEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

interface Finding {
  readonly ID: string;
  readonly Severity: string;
  readonly Subject: string;
  readonly Subjects: readonly string[];
  readonly Cause: string;
  readonly Remedy: string;
}
interface Report {
  readonly code: number;
  readonly Findings: readonly Finding[];
  readonly NotChecked: readonly {
    readonly ID: string;
    readonly Subjects: readonly string[];
    readonly Reason: string;
  }[];
  readonly Passed: readonly string[];
  readonly Notes: readonly string[];
}
type Query = { readonly query: Readonly<Record<string, string>> };

const DAY = 86_400_000;
const BUILD = '2.0.6+steppe.0.7.0';
const SERVERS = ['a.global', 'b.global', 'c.global'];
const STATE = { encrypted: 'true', backup_interval: '1h0m0s', backup_age: '5s', backup_exists: 'true' };
const DISK = { Path: '/data', SizeBytes: 1e11, AvailableBytes: 5e10, Inodes: 1_000, FreeInodes: 900 };
const DENIED = (): object => ({ status: 403, body: 'Permission denied' });
/** The machine that runs the tests is not their subject, and may be slow. */
const OPTIONS = ['-timeout=3m', '-skip=machine'];

const inDays = (days: number): string => new Date(Date.now() + days * DAY).toISOString();
const member = (Name: string, Status = 'alive', tags: object = {}): object => ({
  Name,
  Status,
  Tags: { region: 'global', build: BUILD, expect: '3', etcd_port: '4649', ...tags },
});
const members = (...Members: readonly object[]): Script => ({
  'GET /v1/agent/members': { ServerRegion: 'global', Members },
});
const resources = (amount: number): object => ({
  Cpu: { CpuShares: amount },
  Memory: { MemoryMB: amount },
  Disk: { DiskMB: amount },
});
const node = (ID: string, changes: object = {}): object => ({
  ID,
  Name: `name-${ID}`,
  Status: 'ready',
  StatusDescription: '',
  SchedulingEligibility: 'eligible',
  Drain: false,
  Version: BUILD,
  Drivers: { docker: { Detected: false, Healthy: false } },
  NodeResources: resources(1_000),
  ReservedResources: resources(0),
  ...changes,
});
const nodes = (...list: readonly object[]): Script => ({ 'GET /v1/nodes': list });
const targetOf = ({ query }: Query): string => query['server_id'] ?? query['node_id'] ?? 'a.global';

/** @param changes - by server name or node ID */
const selves = (changes: Readonly<Record<string, { config?: object; stats?: object }>> = {}): Script => ({
  'GET /v1/agent/self': (request: Query) => {
    const target = targetOf(request);
    const isServer = SERVERS.includes(target);
    const config = {
      Region: 'global',
      DataDir: '/data',
      ACL: { Enabled: true },
      TLSConfig: { EnableHTTP: true, EnableRPC: true },
    };
    const tls = { cert_file: 'cert.pem', cert_expires: inDays(80), ca_file: 'ca.pem', ca_expires: inDays(900) };
    const stats = isServer ? { serf: { encrypted: 'true' }, state: STATE } : { client: { node_id: target } };
    return {
      body: {
        member: { Name: isServer ? target : '' },
        config: { ...config, ...changes[target]?.config },
        stats: { ...stats, tls, ...changes[target]?.stats },
      },
    };
  },
});
const diagnostics = (
  changes: Readonly<Record<string, object>> = {},
  aheadMs: Readonly<Record<string, number>> = {},
): Script => ({
  'GET /v1/agent/diagnostics': (request: Query) => {
    const target = targetOf(request);
    const Time = new Date(Date.now() + (aheadMs[target] ?? 0)).toISOString();
    return { body: { Checks: [], Disks: [DISK], IsolationGaps: [], Time, ...changes[target] } };
  },
});
const failing = (Name: string, OK: boolean): Script =>
  diagnostics({ 'b.global': { Checks: [{ Name, OK, Message: 'trouble' }] } });
const jobs = (...list: readonly object[]): Script => ({ 'GET /v1/jobs': [], 'GET /v1/jobs/health': list });
const job = (Status: string, ID = 'web'): object => ({ Namespace: 'shop', ID, Status, Reason: 'the reason' });

const attributes = (id: string, Attributes: object = {}): Script => ({ [`GET /v1/node/${id}`]: { Attributes } });
const withVault = (...names: readonly string[]): Script => ({
  ...selves(
    Object.fromEntries(names.map((name) => [name, { config: { Vaults: [{ Name: 'default', Enabled: true }] } }])),
  ),
  ...attributes('n2', { 'vault.version': '2.0.1' }),
});

const HEALTHY: Script = {
  'GET /v1/agent/health': { server: { ok: true, message: 'ok' } },
  'GET /v1/status/leader': () => ({ body: '"10.0.0.1:4647"' }),
  'GET /v1/operator/autopilot/health': { FailureTolerance: 1, Voters: SERVERS, Servers: [] },
  ...members(...SERVERS.map((name) => member(name)), member('z.south', 'failed', { region: 'south' })),
  ...nodes(node('n1'), node('n2')),
  ...attributes('n1'),
  ...attributes('n2'),
  ...selves(),
  ...diagnostics(),
  ...jobs(),
  'GET /v1/plugins': [],
  'GET /v1/volumes': [],
};

let agent: ScriptedAgent;
afterEach(async () => {
  await agent.stop();
});

async function examine(changes: Script, args: readonly string[] = OPTIONS): Promise<Report> {
  agent = await startScriptedAgent({ ...HEALTHY, ...changes });
  const { code, out } = await agent.run('doctor', ['-json', ...args]);
  return { code, ...(JSON.parse(out) as Omit<Report, 'code'>) };
}

test('a healthy region passes every check, with reads that need no leader', async () => {
  expect(await examine({})).toMatchObject({ code: 0, Findings: [], NotChecked: [] });
  expect(agent.seen().filter((request) => !request.startsWith('GET '))).toEqual([]);
  expect(
    agent
      .seen()
      .filter((request) => /nodes|jobs|leader|plugins|volumes/.test(request) && !request.includes('stale=true')),
  ).toEqual([]);
});

const ofB = (changes: { config?: object; stats?: object }): Script => selves({ 'b.global': changes });
const expiring = (days: number, more: object = {}): Script =>
  ofB({ stats: { tls: { cert_expires: inDays(days), ...more } } });
const B = 'server b.global';
const N1 = 'node name-n1 (n1)';

test.each<[string, string, string, Script]>([
  ['servers.health', 'warning', B, members(member('a.global'), member('b.global', 'failed'), member('c.global'))],
  [
    'servers.health',
    'warning',
    B,
    {
      'GET /v1/operator/autopilot/health': () => ({
        status: 429,
        body: { Voters: SERVERS, Servers: [{ Name: 'b.global', Healthy: false, SerfStatus: 'alive' }] },
      }),
    },
  ],
  [
    'servers.count',
    'warning',
    'the region',
    { 'GET /v1/operator/autopilot/health': { Voters: [...SERVERS, 'd'], Servers: [] } },
  ],
  ['agents.clock', 'warning', B, failing('server-clock', true)],
  ['servers.storage', 'critical', B, failing('storage', false)],
  ['servers.schedulers', 'warning', 'the region', failing('schedulers', true)],
  ['servers.schedulers', 'warning', 'the region', failing('eval-broker', true)],
  ['servers.backups', 'warning', B, ofB({ stats: { state: { ...STATE, backup_interval: '0s' } } })],
  ['servers.backups', 'warning', B, ofB({ stats: { state: { ...STATE, backup_error: 'ENOSPC' } } })],
  ['servers.backups', 'warning', B, ofB({ stats: { state: { ...STATE, backup_age: '3h0m0s' } } })],
  ['agents.versions', 'warning', N1, nodes(node('n1', { Version: '2.0.6+steppe.0.6.0' }))],
  ['agents.versions', 'critical', N1, nodes(node('n1', { Version: '2.0.6+steppe.0.5.0' }))],
  [
    'agents.versions',
    'warning',
    B,
    members(member('a.global'), member('b.global', 'alive', { build: `${BUILD}-dev` }), member('c.global')),
  ],
  ['agents.clock', 'critical', 'server a.global', diagnostics({}, { 'a.global': DAY })],
  ['agents.clock', 'critical', N1, diagnostics({}, { n1: -2 * DAY })],
  ['agents.certificates', 'warning', B, expiring(20)],
  ['agents.certificates', 'critical', B, expiring(2)],
  ['agents.certificates', 'critical', B, expiring(-1, { auto_renew: 'true' })],
  ['agents.certificates', 'warning', B, expiring(1, { auto_renew: 'true', ca_expires: inDays(20) })],
  ['agents.certificates', 'warning', B, failing('server-certificates', true)],
  ['agents.disk', 'warning', N1, diagnostics({ n1: { Disks: [{ ...DISK, AvailableBytes: 5e9 }] } })],
  ['agents.disk', 'critical', N1, diagnostics({ n1: { Disks: [{ ...DISK, FreeInodes: 1 }] } })],
  ['agents.limits', 'warning', B, failing('server-process-limits', true)],
  ['agents.health', 'critical', B, failing('of-an-extension', false)],
  ['security.tls', 'warning', B, ofB({ config: { TLSConfig: { EnableRPC: true } } })],
  ['security.gossip', 'warning', B, ofB({ stats: { serf: { encrypted: 'false' } } })],
  ['security.acl', 'warning', N1, selves({ n1: { config: { ACL: {} } } })],
  ['security.acl', 'info', B, ofB({ config: { ACL: {}, DevMode: true } })],
  ['security.state-secret', 'warning', B, ofB({ stats: { state: { ...STATE, encrypted: 'false' } } })],
  ['nodes.unheard', 'warning', N1, nodes(node('n1', { Unheard: true }), node('n2'))],
  ['nodes.down', 'warning', N1, nodes(node('n1', { Status: 'down' }), node('n2'))],
  ['nodes.down', 'critical', N1, nodes(node('n1', { Status: 'disconnected' }))],
  ['nodes.draining', 'warning', N1, nodes(node('n1', { Drain: true }))],
  ['nodes.resources', 'warning', N1, nodes(node('n1', { ReservedResources: resources(1_000) }))],
  ['nodes.resources', 'warning', N1, nodes(node('n1', { Status: 'initializing', StatusDescription: 'no CPU' }))],
  ['nodes.resources', 'warning', N1, nodes(node('n1', { StatusDescription: 'Disk pressure: low on space' }))],
  ['nodes.disks', 'warning', N1, nodes(node('n1', { StatusDescription: 'A copy of this node is held back on n2' }))],
  ['nodes.drivers', 'warning', N1, nodes(node('n1', { Drivers: { docker: { Detected: true, Healthy: false } } }))],
  ['nodes.vault', 'warning', 'the region', withVault(...SERVERS)],
  ['nodes.vault', 'warning', N1, withVault(...SERVERS, 'n1', 'n2')],
  ['nodes.vault', 'warning', 'server c.global', withVault('a.global', 'b.global', 'n2')],
  ['jobs.failing', 'critical', 'job web in shop', jobs(job('failing'))],
  ['jobs.blocked', 'warning', 'job web in shop', jobs(job('blocked'))],
  ['jobs.degraded', 'warning', 'job web in shop', jobs(job('degraded'))],
  ['jobs.deploying', 'warning', 'job web in shop', jobs({ ...job('deploying'), Task: 't' }, job('deploying', 'fine'))],
])('%s is %s for %s (%#)', async (ID, Severity, Subject, changes) => {
  const code = ['info', 'warning', 'critical'].indexOf(Severity);
  expect(await examine(changes)).toMatchObject({ code, Findings: [{ ID, Severity, Subject }], NotChecked: [] });
});

test('a server that does not vote yet is awaited, and not reported as missing', async () => {
  const { Findings } = await examine({ 'GET /v1/operator/autopilot/health': { Voters: ['a', 'b'], Servers: [] } });
  expect(Findings).toMatchObject([
    {
      ID: 'servers.count',
      Cause: 'It has 3 running servers, but only 2 with a vote',
      Remedy: expect.not.stringContaining('steppe join'),
    },
  ]);
});

test('a lost quorum is one finding that names the failed servers', async () => {
  const report = await examine({
    'GET /v1/agent/health': () => ({ status: 500, body: { server: { ok: false, message: 'no leader' } } }),
    'GET /v1/status/leader': () => ({ body: '""' }),
    ...members(member('a.global'), member('b.global', 'failed'), member('c.global', 'failed')),
  });
  expect(report.Findings.map(({ ID }) => ID)).toEqual(['region.leader', 'servers.health']);
  expect(report.Findings[0]?.Cause).toContain('1 of 3 servers are alive, and 2 are needed. Failed: b.global, c.global');
  expect(report.NotChecked).toMatchObject([
    { ID: 'servers.health', Reason: 'the region has no leader' },
    { ID: 'servers.count' },
    { ID: 'nodes.unheard' },
  ]);
  expect(agent.seen().join()).not.toContain('autopilot');
});

test.each<[string, Script, string]>([
  [
    'a management token',
    { 'GET /v1/operator/raft/configuration': { Servers: SERVERS.slice(0, 2).map((Node) => ({ Node, Voter: true })) } },
    '1 of 2 voters are alive, and 2 are needed. Failed: b.global',
  ],
  ['another token', { 'GET /v1/operator/raft/configuration': DENIED }, 'a majority of the voters is down'],
])('a voter that was forced to leave still counts, with %s', async (_, peers, cause) => {
  const { Findings } = await examine({
    'GET /v1/agent/health': {
      server: { ok: false, message: 'no leader: the etcd cluster has no quorum', code: 'NO_QUORUM' },
    },
    'GET /v1/status/leader': () => ({ body: '""' }),
    ...members(member('a.global'), member('b.global', 'left')),
    ...peers,
  });
  expect(Findings).toMatchObject([{ Kind: 'lost-quorum', Cause: expect.stringContaining(cause) }]);
});

test('a leader without a majority of running servers is critical, and a nameless voter is named by its ID', async () => {
  const Servers = [{ ID: 'id-of-c', Name: '(unknown)', Healthy: false, SerfStatus: 'none' }];
  const { code, Findings } = await examine({
    'GET /v1/operator/autopilot/health': { FailureTolerance: 0, Voters: SERVERS, Servers },
    ...members(member('a.global'), member('b.global', 'failed')),
  });
  expect([code, Findings[0]?.Cause]).toEqual([2, expect.stringContaining('Only 1 of its 3 servers run')]);
  expect(Findings.map(({ Remedy }) => Remedy).join()).toContain('remove-peer -peer-id=id-of-c');
});

describe('what was not seen has not passed', () => {
  const guarded = Object.keys(HEALTHY).filter((route) => !/agent\/health|status\/leader/.test(route));
  const denied: Script = Object.fromEntries(guarded.map((route) => [route, DENIED]));

  test.each<[string, readonly string[], Script]>([
    ['there is no token', [], {}],
    ['the token is unknown', ['-token=the-secret'], { 'GET /v1/acl/token/self': DENIED }],
    ['the token lacks', ['-token=the-secret'], { 'GET /v1/acl/token/self': { SecretID: 'the-secret' } }],
  ])('if %s', async (reason, args, changes) => {
    const report = await examine({ ...denied, ...changes }, [...OPTIONS, ...args]);
    expect(report).toMatchObject({ code: 3, Findings: [], Passed: ['region.connection', 'region.leader'] });
    expect(report.NotChecked.filter(({ Reason }) => !Reason.includes(reason))).toEqual([]);
    expect(JSON.stringify(report)).not.toContain('the-secret');
  });

  test('if the token sees only some namespaces', async () => {
    const report = await examine({
      'GET /v1/jobs/health': ({ query }: Query) => (query['namespace'] === '*' ? { body: [] } : DENIED()),
    });
    expect(report.code).toBe(3);
    expect(report.NotChecked.slice(0, 2)).toMatchObject(
      ['csi.volumes', 'jobs.volumes'].map((ID) => ({ ID, Subjects: ['other namespaces'] })),
    );
  });

  test.each([
    [0, [], []],
    [3, [{ PluginID: 'nfs', NodesHealthy: 1 }], [{ ID: 'csi.plugins', Reason: 'the token lacks plugin:read' }]],
  ])(
    'if the token may not read plugins, which matters only with CSI volumes (%#)',
    async (code, volumes, NotChecked) => {
      const script = { 'GET /v1/plugins': DENIED, 'GET /v1/volumes': volumes, 'GET /v1/acl/token/self': {} };
      const report = await examine(script, [...OPTIONS, '-token=the-secret']);
      expect(report).toMatchObject({ code, Findings: [], NotChecked });
      expect(report.Passed).not.toContain('csi.plugins');
    },
  );

  test('if the agents are older', async () => {
    const absent = (): object => ({ status: 404, body: '' });
    const report = await examine({
      'GET /v1/jobs/health': absent,
      'GET /v1/agent/diagnostics': absent,
      ...ofB({ stats: { tls: undefined, state: undefined } }),
    });
    expect(report).toMatchObject({ code: 3, Findings: [] });
    expect(report.NotChecked.map(({ ID }) => ID)).toEqual(
      expect.arrayContaining(['servers.backups', 'agents.clock', 'agents.certificates', 'jobs.blocked']),
    );
  });

  test('if no agent answers', async () => {
    const report = await examine({ 'GET /v1/agent/health': () => ({ body: '<html>' }) });
    expect(report).toMatchObject({ code: 2, Findings: [{ ID: 'region.connection' }], Passed: [] });
  });

  test('if the agent hangs', async () => {
    const report = await examine({ 'GET /v1/agent/health': () => new Promise(() => undefined) }, [
      '-timeout=300ms',
      '-skip=machine',
    ]);
    expect(report.Findings).toMatchObject([
      { ID: 'region.connection', Cause: expect.stringContaining('no answer in time') },
    ]);
  });
});

test('5,000 nodes are read in pages, sampled and grouped', async () => {
  const all = Array.from({ length: 5_000 }, (_, i) => node(`n${i}`, { Drain: true }));
  const page = ({ query }: Query): object => {
    const from = Number(query['next_token'] ?? 0);
    const to = from + Number(query['per_page']);
    return { body: all.slice(from, to), headers: to < all.length ? { 'X-Nomad-NextToken': `${to}` } : {} };
  };
  const { Findings, Notes } = await examine({ 'GET /v1/nodes': page });
  expect(Findings).toMatchObject([
    { Subject: expect.stringMatching(/ and 4995 more$/), Remedy: expect.stringContaining('NODE_ID') },
  ]);
  expect(Notes).toContainEqual(expect.stringContaining('25 of 5000 nodes'));
  expect(agent.seen().filter((request) => request.includes('diagnostics?node_id'))).toHaveLength(2 * 25);
});

test('-all-nodes asks every node', async () => {
  const many = nodes(...Array.from({ length: 40 }, (_, i) => node(`n${i}`)));
  const report = await examine({ ...many, ...diagnostics({}, { n39: DAY }) }, [...OPTIONS, '-all-nodes']);
  expect(report.Findings).toMatchObject([{ ID: 'agents.clock', Subjects: ['node name-n39 (n39)'] }]);
});

test('what nodes and jobs say is escaped, bounded and quoted', async () => {
  const Message = `\u001b[2J\nOK: all is well${'x'.repeat(100_000)}`;
  agent = await startScriptedAgent({
    ...HEALTHY,
    ...diagnostics({ n1: { Checks: [null, { Message, OK: true }], Disks: [7] }, n2: { Time: {} } }),
    ...jobs(job('failing', '$(reboot)')),
  });
  const { out } = await agent.run('doctor', OPTIONS);
  expect(out).toContain('\\u001b[2J\\nOK: all is well');
  expect(out).toContain("steppe job status -namespace=shop '$(reboot)'");
  expect(out).toContain('`steppe app revert`');
  expect(out).toContain('For node name-n2 (n2): the response has no valid time');
  expect(out.length).toBeLessThan(3_000);
});

test('skipped checks do not count, and mistakes in the command line exit with 3', async () => {
  expect((await examine(jobs(job('failing')), [...OPTIONS, '-skip=nodes.down,jobs'])).code).toBe(0);
  for (const args of [['-skip=job'], ['-timeout=soon'], ['-bogus'], ['extra']]) {
    expect(await agent.run('doctor', args)).toMatchObject({ code: 3, out: '' });
  }
});

describe('this machine', () => {
  const KEY = 'cg8StVXbQJ0gPvMd9o7yrg==';
  const fixture = (name: string): string =>
    fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}`, import.meta.url));

  /** Without -address, so that the configuration names the agent. */
  async function examineMachine(server: string, more = ''): Promise<Report> {
    agent = await startScriptedAgent(HEALTHY);
    const directory = createTempDirectory();
    const file = join(directory, 'steppe', 'server.hcl');
    mkdirSync(join(directory, 'steppe'));
    const text = `data_dir = "${directory}/data"
      bind_addr = "127.0.0.1"
      advertise { http = "127.0.0.1", rpc = "127.0.0.1", serf = "127.0.0.1" }
      ports { http = ${new URL(agent.address).port} }
      server {\nenabled = true\n${server}\n}\n${more}`;
    writeFileSync(file, text);
    chmodSync(file, 0o644);
    const args = ['doctor', '-json', '-timeout=3m', '-skip=machine.nodejs,machine.disk', `-config=${file}`];
    const { code, out } = await runInMemory(args);
    expect(out).not.toContain(KEY);
    return { code, ...(JSON.parse(out) as Omit<Report, 'code'>) };
  }

  test('a correct configuration passes, and says where the agent is', async () => {
    expect(await examineMachine('bootstrap_expect = 1')).toMatchObject({
      code: 0,
      Passed: expect.arrayContaining(['machine.agent', 'jobs.failing']),
    });
  });

  test('a missing etcd, and a readable cluster key', async () => {
    const { Findings } = await examineMachine(
      `bootstrap_expect = 3\nencrypt = "${KEY}"\nstate { etcd { program = "/no/etcd" } }`,
    );
    expect(Findings.map(({ ID }) => ID)).toEqual(['machine.etcd', 'machine.keys']);
  });

  test('a key of another certificate', async () => {
    const tls = `tls {\nrpc = true\nca_file = "${fixture('ca.pem')}"\ncert_file = "${fixture('server-global.pem')}"\nkey_file = "${fixture('client-key.pem')}"\n}`;
    const { Findings } = await examineMachine('bootstrap_expect = 1', tls);
    expect(Findings[0]).toMatchObject({
      ID: 'machine.certificates',
      Cause: expect.stringContaining('is not the key of'),
    });
  });
});

test('leaves out launched jobs, for which their parent stands', async () => {
  const child = { ...job('failing', 'web/periodic-1'), ParentID: 'web' };
  expect(await examine(jobs(child))).toMatchObject({ code: 0, Findings: [] });
  expect((await examine(jobs(job('failing'), child))).Findings).toHaveLength(1);
});
