import { expect, test } from '@jest/globals';
import { createTempDirectory, jobSpec, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type Script } from '../testing/scripted-agent.js';

interface Given {
  jobs?: readonly { ID: string }[];
  script?: Script;
  config?: string;
  environment?: Record<string, string>;
}

async function check(args: readonly string[], { jobs = [], script, config = CLIENT, environment = {} }: Given = {}) {
  const agent = await startScriptedAgent({
    'GET /v1/jobs': ({ query }) => ({
      body: query['namespace'] === '*' ? jobs.map((job) => ({ ...job, Namespace: 'team' })) : [],
    }),
    ...Object.fromEntries(jobs.map((job) => [`GET /v1/job/${job.ID}`, job])),
    ...script,
  });
  const directory = createTempDirectory();
  const common = `data_dir = "${directory}"\nbind_addr = "127.0.0.1"\nports { http = ${new URL(agent.address).port} }
    advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }\n`;
  const file = join(writeFiles(directory, { 'agent.hcl': common + config }), 'agent.hcl');
  const result = await agent.run('upgrade', ['-check', `-config=${file}`, ...args], '', { environment });
  await agent.stop();
  expect(agent.requests.filter(({ method }) => method !== 'GET')).toEqual([]);
  return { ...result, seen: agent.seen() };
}

const CLIENT = 'client { enabled = true }\n';
const denied = () => ({ status: 403, body: 'Permission denied' });
const node = (Config = {}, rest = {}) => ({ task: { Driver: 'node', Config: { module: 'm', ...Config }, ...rest } });
const module = (EmbeddedTmpl: string) => node({}, { Templates: [{ DestPath: 'm', EmbeddedTmpl }] });
const template = (EmbeddedTmpl: string) => ({ task: { Templates: [{ EmbeddedTmpl }] } });
const signalled = (Driver: string) => ({ task: { Driver, Templates: [{ ChangeMode: 'signal' }] } });
const sticky = (group = {}) => ({ group: { Volumes: { data: { Sticky: true } }, ...group } });
const vault = (AllowTokenExpiration: boolean) => ({ task: { Vault: { ChangeMode: 'restart', AllowTokenExpiration } } });
const withDomain = (Meta: object) => ({
  job: { Type: 'service', Meta: { steppe_deploy: 'true' } },
  group: { Name: 'web', Meta, Services: [{ Tags: ['traefik.http.routers.steppe_a.rule=Host(`a.test`)'] }] },
});
const denying = (drivers: string) => `client {\n enabled = true\n options { "driver.denylist" = "${drivers}" }\n}`;

test.each([
  [['-from=latest'], '-from must be a version'],
  [['-config=a', '-check'], '-config cannot be used with -dir'],
  [['-check', '-force'], '-force cannot be used with -check'],
  [['-check', '-timeout=1s'], '-timeout cannot be used with -check'],
  [['-timeout=0'], '-timeout'],
  [['-force'], 'has no agent from `steppe init`'],
])('%j is refused', async (args, reason) => {
  const result = await runInMemory(['upgrade', `-dir=${createTempDirectory()}`, ...args]);
  expect(result).toMatchObject({ code: 1, error: expect.stringContaining(reason) });
});

test('-config restarts nothing', async () => {
  expect((await runInMemory(['upgrade', '-config=a'])).error).toContain('-config needs -check');
});

test.each([
  ['reads no context', node(), node({ run: 'function' })],
  ['reads its context', module('export default f'), module('console.log(1)')],
  ['ends when its default function returns', node(), {}],
  ['writes to Vault', template('{{ secret "a" "" }}'), template('{{ secret "a" }}')],
  ['Percent signs', template('{{ secret "a%20" }}'), template('{{ secret "a%" }}')],
  ['pkiCert', template('format=pem_bundle'), template('format=pem')],
  ['toJSON', template('{{ toJSON . }}'), template('{{ . }}')],
  ['under an init', signalled('exec'), signalled('docker')],
  ['A container may have', { task: { Config: { pids_limit: -1 } } }, { task: { Config: { pids_limit: 1 } } }],
  ['claimed by allocation name', sticky({ Count: 2 }), sticky()],
  ['ignores canary', sticky({ Update: { Canary: 1 } }), sticky()],
  ['stop_on_client_after', { group: { Disconnect: { StopOnClientAfter: 1 } } }, {}],
  ['batch token', vault(false), vault(true)],
  ['past the ingress', withDomain({}), withDomain({ steppe_private_ports: 'http' })],
])('the note with "%s" names only the job that it concerns', async (text, yes, no) => {
  const { out } = await check(['-from=0.2.0'], { jobs: [jobSpec('yes', yes), jobSpec('no', no)] });
  expect(out).toMatch(new RegExp(`\\* job team/yes \\(since .*\\n.*${text}`));
});

test.each<[string, Given, Given]>([
  ['hold open files', {}, { config: 'server { enabled = true bootstrap_expect = 1 }' }],
  [
    'storage format',
    { config: 'server { enabled = true bootstrap_expect = 3 }' },
    { config: 'server { enabled = true bootstrap_expect = 1 }' },
  ],
  ['TLS variables', { environment: { VAULT_SKIP_VERIFY: '1' } }, {}],
  ['needs the node driver', { config: denying('java, node') }, { config: denying('java') }],
  ['offers the java driver', { config: denying('exec') }, { config: denying('exec,java') }],
  ["Steppe's DNS", { config: `${CLIENT}dns { enabled = true }` }, {}],
  ['reads of secrets', { config: `${CLIENT}audit_log { enabled = true path = "/audit.log" }` }, {}],
])('the note with "%s" is shown only to the machines and versions that it concerns', async (text, yes, no) => {
  expect((await check(['-from=0.2.0'], yes)).out).toContain(text);
  expect((await check(['-from=0.3.0'], yes)).out).not.toContain(text);
  expect((await check(['-from=0.2.0'], no)).out).not.toContain(text);
});

test('an agent with an extension is told which of its stored logs may hold secrets', async () => {
  const logs = `${CLIENT}log_file = "/logs/agent.log"\notlp { endpoint = "http://127.0.0.1:1" }\n`;
  const { out } = await check(['-from=0.5.0'], { config: `${logs}extension "acme" { module = "acme.mjs" }` });
  expect(out).toMatch(
    /hold their secrets.* the log ring in \/\S+\/logs,.* \/logs\/agent\.log .*OTLP receiver; the journal/,
  );
  expect(out).not.toContain('the system log');
  expect((await check(['-from=0.5.0'], { config: logs })).out).not.toContain('secrets');
});

test('an extension in strict mode is told of wrappers', async () => {
  const outputOf = async (strict: boolean) =>
    (await check(['-from=0.5.0'], { config: `${CLIENT}extension "acme" { module = "acme.mjs" strict = ${strict} }` }))
      .out;
  expect(await outputOf(true)).toContain('lost methods');
  expect(await outputOf(false)).not.toContain('lost methods');
});

test('a server that will refuse floods is told so until it is upgraded', async () => {
  const config = 'server { enabled = true bootstrap_expect = 1 }\n';
  const unlimited = `${config}limits { http_max_active_requests = 0 }`;
  expect((await check(['-from=0.5.0'], { config })).out).toContain('answers 429');
  expect((await check(['-from=0.6.0'], { config })).out).not.toContain('answers 429');
  expect((await check(['-from=0.5.0'], { config: unlimited })).out).not.toContain('answers 429');
});

test('without a known version, only the notes for nearly everybody are left out', async () => {
  const { out } = await check([], { config: denying('node') });
  expect(out).toMatch(/an unknown version[^]*needs the node driver/);
  expect(out).not.toContain('hold open files');
});

test('the newest notes stay after the upgrade, and the one on functions is first', async () => {
  const { out } = await check(['-from=9.0.0'], { jobs: [jobSpec('a', node())] });
  expect(out).toMatch(/Notes that apply:\n.*since 0\.5\.0.*\n.*reads no context.*\n$/);
});

test.each([
  ['0.3.0', '0.4.0'],
  ['0.4.0', '0.3.0'],
])('the oldest version that runs counts, of a server with %s and a node with %s', async (ofServer, ofNode) => {
  const agent = (Status: string, version: string) => ({
    Status,
    Version: `2+steppe.${version}`,
    Tags: { build: `2+steppe.${version}` },
  });
  const script = {
    'GET /v1/agent/members': { Members: [agent('left', '0.1.0'), agent('alive', ofServer)] },
    'GET /v1/nodes': [agent('down', '0.2.0'), agent('ready', ofNode)],
  };
  expect((await check([], { script })).out).toMatch(/^Upgrade from 0\.3\.0 [^]*No upgrade note applies/);
  expect((await check(['-from=0.4.0'], { script })).out).toMatch(/^Upgrade from 0\.4\.0 /);
});

test('stopped jobs and children are left out, and unreadable ones are counted', async () => {
  const changes = { a: {}, stopped: { Stop: true }, child: { ParentID: 'a' }, secret: {} };
  const jobs = Object.entries(changes).map(([id, job]) => jobSpec(id, { ...node(), job }));
  const { out, seen } = await check([], { jobs, script: { 'GET /v1/job/secret': denied } });
  expect(out).toMatch(/Jobs checked: 1\. The token may not read 1 more\.[^]*\* job team\/a \(/);
  expect(seen).toContain('GET /v1/job/a?namespace=team');
});

test.each([
  [10, 'team/19 (since'],
  [11, 'team/19 and 1 more (since'],
])('of %i jobs, ten are named', async (length, text) => {
  const jobs = Array.from({ length }, (_, at) => jobSpec(`${10 + at}`, node()));
  expect((await check([], { jobs })).out).toContain(text);
});

test.each<[Script, string]>([
  [{ 'GET /v1/jobs': ({ query }) => (query['namespace'] === '*' ? { body: [] } : denied()) }, 'needs a token'],
  [{ 'GET /v1/job/a': () => ({ status: 400, body: 'broken' }) }, 'broken'],
  [{ 'GET /v1/nodes': () => ({ status: 400, body: 'broken' }) }, 'broken'],
])('jobs that cannot be read do not pass for checked (%#)', async (script, reason) => {
  expect((await check([], { jobs: [jobSpec('a')], script })).out).toMatch(new RegExp(`were not checked: .*${reason}`));
});

test('a configuration that does not load fails the check', async () => {
  const result = await check([], { config: 'client {', script: { 'GET /v1/jobs': denied } });
  expect(result).toMatchObject({ code: 1, out: expect.stringMatching(/would not start[^]*Nothing was checked/) });
});

test('every app that must be deployed again is named', async () => {
  const site = node({ module: 'local/helper/main.mjs', args: ['site'], run: 'program' });
  const jobs = Array.from({ length: 11 }, (_, at) => jobSpec(`${10 + at}`, site));
  const cured = jobSpec('cured', { ...site, job: { Meta: { steppe_deploy_helper: '2' } } });
  expect((await check([], { jobs: [...jobs, cured] })).out).toMatch(/team\/20 \(since 0\.5\.0\)\n.*Any visitor/);
});

test('jobs of served namespaces are named if the ingress will leave out their tags', async () => {
  const tagged = (id: string, tag: string) => ({
    ...jobSpec(id, { group: { Services: [{ Name: id, Provider: 'nomad', Tags: ['traefik.enable=true', tag] }] } }),
    Namespace: 'team',
  });
  const jobs = [
    tagged('yes', 'traefik.http.middlewares.m.basicauth.usersfile=/users'),
    tagged('no', 'traefik.http.middlewares.m.compress=true'),
  ];
  const outputOf = async (changes: object) => {
    const settings = { namespaces: ['team'], driver: 'exec', source: '', email: '', server: '', ca: '', ...changes };
    const ingress = {
      ID: 'steppe-ingress',
      Namespace: 'steppe-ingress',
      Meta: { steppe_ingress: JSON.stringify(settings) },
    };
    const script = { 'GET /v1/jobs': () => ({ body: [...jobs, ingress] }), 'GET /v1/job/steppe-ingress': ingress };
    return (await check(['-from=0.5.0'], { jobs, script })).out;
  };
  expect(await outputOf({})).toMatch(/does not replace the ingress[^]*\* job team\/yes \(since .*\n.*Traefik tags/);
  for (const changes of [{ namespaces: [] }, { terms: [{ namespace: 'team', trust: ['all'] }] }])
    expect(await outputOf(changes)).not.toContain('Traefik tags');
  expect(await outputOf({})).toContain('known security holes');
  const updated = { version: '3.7.23', controller: { source: '', module: '', isIssuer: true } };
  expect(await outputOf(updated)).not.toContain('job steppe-ingress/');
});

test.each<[string, Script[string], unknown]>([
  ['is denied', denied, expect.stringContaining('read-job in the namespace steppe-ingress')],
  ['fails', () => ({ status: 400, body: 'broken' }), expect.stringContaining('broken')],
  ['is missing', () => ({ status: 404, body: 'job not found' }), undefined],
])('the check says whether it has tested the tags, if the job of the ingress %s', async (_, reply, reason) => {
  const { out } = await check([], { jobs: [jobSpec('a')], script: { 'GET /v1/job/steppe-ingress': reply } });
  expect(out).toContain('Jobs checked: 1.');
  expect(out.split('\n').find((line) => line.startsWith('Their tags were not checked'))).toEqual(reason);
});

test('a namespace above its share of the ingress is named, unless the servers have shares already', async () => {
  const app = (Namespace: string, length: number) => ({
    Namespace,
    Name: 'app',
    Instances: [],
    Domains: Array.from({ length }, (_, at) => `d${at}.test`),
  });
  const table = { Apps: [app('big', 1_000), app('big', 1_000), app('small', 1_000)], Services: [] };
  const { out } = await check([], { script: { 'GET /v1/steppe/ingress/routes': table } });
  expect(out).toContain('-namespace=big -max-domains=2000');
  expect(out).not.toContain('small');
  const upgraded = await check([], { script: { 'GET /v1/steppe/ingress/routes': { ...table, Namespaces: [] } } });
  expect(upgraded.out).not.toContain('-max-domains');
});
