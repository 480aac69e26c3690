import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { finished, runProgram, steppePath } from '../../kit/programs.js';
import { stopCheckingResponses } from '../../openapi/check-responses.js';
import { root } from '../../workspace/workspace-dirs.js';
import { NAMES_EXTENSION, readNames, TOKENS } from './built-in-names.js';
import { CorpusAgent } from './corpus-agent.js';
import { RECORDS } from './records.js';

/** Contributes each `POINT NAME`, in strict mode. */
const takerOf = (
  names: readonly string[],
) => `import { CliCommand, defineExtension, defineTable, json, TemplateFunction } from '@steppe/extension';
import { ContainerModule } from 'inversify';
const nothing = async () => undefined;
const endpoints = (name) => ({ endpoints: [{ method: { kind: 'unary', name, callers: ['server'] }, handle: nothing }] });
const CREATE = {
  AllocationHook: (name) => ({ name, attach() {} }),
  CliCommand: (name) => ({ name, synopsis: name, run: ({ stdout }) => stdout.write('own ' + name) }),
  Fingerprinter: (name) => ({ name, fingerprint: async () => ({ attributes: {} }) }),
  HealthCheck: (name) => ({ name, role: 'server', check: () => ({ ok: true, message: 'ok' }) }),
  HttpRouteContribution: (name) => ({ routes: [{ methods: [name.split(' ')[0]], path: name.split(' ')[1], acl: undefined, handle: () => json('own') }] }),
  ReverseRpcContribution: endpoints,
  RpcContribution: endpoints,
  SearchContext: (name) => ({ name, table: { name: 'none' }, isOpen: () => false, ids: () => [] }),
  StateTable: (name) => defineTable({ name, key: ({ id }) => id }),
  StatsSection: (name) => ({ name, read: () => ({ owner: 'acme' }) }),
  TaskDriver: (name) => ({ name, fingerprint: async () => ({ attributes: {}, detected: false, healthy: false, healthDescription: '' }), start: nothing, recover: nothing }),
  TemplateFunction: (name) => ({ name, call: () => 'own' }),
};
const tokens = { CliCommand, TemplateFunction };
export default defineExtension({ strict: true, setup: () => new ContainerModule(({ bind }) => {
  for (const [point, ...words] of ${JSON.stringify(names)}.map((line) => line.split(' ')))
    bind(tokens[point] ?? Symbol.for(${JSON.stringify(TOKENS)}[point])).toConstantValue(CREATE[point](words.join(' ')));
}) });
`;

let newer: readonly string[];
let taken: CorpusAgent;
const of = (point: string) =>
  newer.flatMap((name) => (name.startsWith(`${point} `) ? name.slice(point.length + 1) : []));

beforeAll(async () => {
  stopCheckingResponses();
  const plain = await new CorpusAgent(root, new Map([['names', NAMES_EXTENSION]])).start();
  const all = await readNames(plain, root);
  await plain.cluster.stop();
  newer = all.filter(
    (name) => !/ (?:\/v1\/)?steppe[._/]/.test(name) && RECORDS.some(({ names }) => !names.includes(name)),
  );
  // Of two subtrees, the one that is declared first gets a request.
  const extension = takerOf(newer.toSorted((a, b) => b.length - a.length));
  taken = await new CorpusAgent(root, new Map([['acme', extension]])).start();
});
afterAll(() => taken.cluster.stop());

const steppe = (line: string, extension = `${taken.cluster.directory}/acme.mjs`) =>
  finished(
    runProgram(steppePath, line.split(' '), {
      environment: { STEPPE_EXTENSIONS: extension, NOMAD_ADDR: taken.agent.url, NOMAD_TOKEN: taken.agent.token },
    }),
  );

test('an agent starts with an extension that has every name that a release lacked, and warns of each', () => {
  const warnings = taken.agent.program.output.match(/keeps a name that is now built in.*/g)?.join('\n') ?? '';
  const inAgent = newer.filter((name) => !name.startsWith('CliCommand'));
  expect(inAgent.length).toBeGreaterThan(50);
  expect(inAgent.filter((name) => !warnings.includes(name.split(' ').at(-1)!))).toEqual([]);
});

test('the extension answers its routes, and the built-in ones are below /v1/steppe', async () => {
  for (const [method = '', pattern = ''] of of('HttpRouteContribution').map((name) => name.split(' '))) {
    const path = pattern.replaceAll(/:\w+\+?|\*/g, (part) => (part === '*' ? 'a/b' : 'a'));
    const own = await taken.agent.request(path, { method });
    const builtIn = await taken.agent.request(path.replace('/v1/', '/v1/steppe/'), { method });
    expect([path, own.text]).toEqual([path, '"own"']);
    expect([path, builtIn.status, builtIn.text]).not.toEqual([path, 404, '']);
    expect([path, builtIn.text]).not.toEqual([path, '"own"']);
  }
});

test('built-in features keep working', async () => {
  const { stats } = await taken.agent.json<{ stats: object }>('/v1/agent/self');
  expect(stats).toMatchObject({ orphaned: { owner: 'acme' } });
  taken.cluster.write('files/word.txt', 'uploaded');
  const job = `job "files" {
    type = "batch"
    task "t" {
      driver = "raw_exec"
      config { command = "/bin/true" }
      artifact { source = "./files" }
    }
  }`;
  expect(await steppe(`job run -detach ${taken.cluster.write('files.hcl', job)}`)).toMatchObject({ code: 0 });
  const [upload] = await taken.agent.json<{ Digest: string }[]>('/v1/steppe/uploads');
  // The node fetches the upload with an RPC method whose name the extension has too.
  const { output } = await taken.runTask('reader', {
    Driver: 'raw_exec',
    Config: { command: '/bin/cat', args: ['local/word.txt', 'local/out'] },
    Artifacts: (await taken.agent.json<{ TaskGroups: { Tasks: { Artifacts: object }[] }[] }>('/v1/job/files'))
      .TaskGroups[0]!.Tasks[0]!.Artifacts,
    Templates: [
      { DestPath: 'local/out', EmbeddedTmpl: ' {{ caLeaf }}{{ if false }}{{ steppe_caLeaf "web" }}{{ end }}' },
    ],
  });
  expect([upload?.Digest.slice(0, 7), output]).toEqual(['sha256:', 'uploaded own']);
  expect(await steppe('steppe.events')).toEqual({ code: 0, text: expect.stringContaining('Version 0 submitted') });
});

test('the extension keeps its commands', async () => {
  const help = await steppe('help');
  expect(help.text).not.toContain('Ignoring');
  // The overview shows them all; running one takes two processes.
  for (const name of of('CliCommand').filter((each) => !each.includes(' ')))
    expect(help.text).toMatch(new RegExp(`${name} +${name}\n`));
  const { code, text } = await steppe('job logs');
  expect([code, text.includes('own job logs'), text.includes('`steppe steppe.job logs`')]).toEqual([0, true, true]);
});

test('a broken extension does not stop a newer built-in command', async () => {
  const { code, text } = await steppe('events', taken.cluster.write('fatal.mjs', 'process.exit(9);'));
  expect([code, text.includes('fatal.mjs'), text.includes('Server became the leader')]).toEqual([0, true, true]);
});
