import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { finished, steppePath } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';
import { createExtendedCluster } from './extended-cluster.js';
import { waitingJob } from './waiting-job.js';

const cluster = createExtendedCluster({
  examples: { 'owners-command': 'key = "team"', 'greeting-extension': 'greeting = "Servus"' },
  withAcls: true,
});
const server = cluster.agent('server');
/** The agent's own configuration, in which another extension binds a route. */
const config = server.configFile;
const example = join(root, 'docs/extending/dist/owners-command.js');

beforeAll(async () => {
  await cluster.start();
  await server.json('/v1/jobs', { method: 'PUT', body: waitingJob('web', { team: 'shop\u001b[2J', owner: 'ada' }) });
  await server.json('/v1/jobs', { method: 'PUT', body: waitingJob('mail') });
});
afterAll(() => cluster.stop());

function steppe(paths: readonly string[], line: string, variables: Readonly<Record<string, string>> = {}) {
  const environment = {
    STEPPE_EXTENSIONS: paths.join(delimiter),
    STEPPE_ADDR: cluster.agent('worker').url,
    STEPPE_TOKEN: server.token,
    ...variables,
  };
  return finished(new Program(steppePath, line.split(' '), { environment }));
}

function file(name: string, text: string): string {
  writeFileSync(join(cluster.directory, name), text);
  return join(cluster.directory, name);
}

/** A module with the statements of its container module. */
function extension(name: string, statements: string): string {
  const inversify = pathToFileURL(join(root, 'docs/extending/node_modules/inversify/lib/index.js')).href;
  return file(
    name,
    `import { ContainerModule } from '${inversify}';
    const CliCommand = Symbol.for('@steppe/extension/CliCommand');
    export default ({ runsIn }) => new ContainerModule(({ bind, rebind, unbind, onActivation }) => { ${statements} });`,
  );
}

test('a command of an extension has its settings, the connection of the variables, and its exit code', async () => {
  expect(await steppe([config], 'job owners -strict')).toEqual({
    code: 2,
    text: 'mail: nobody\nweb: shop\\u001b[2J\n',
  });
});

test('a path can also name a module or a directory', async () => {
  mkdirSync(join(cluster.directory, 'cli.d'));
  file('cli.d/a.hcl', `extension "owners" { module = "${example}" }`);
  for (const path of [example, join(cluster.directory, 'cli.d')]) {
    expect(await steppe([path], 'job owners w')).toEqual({ code: 0, text: 'web: ada\n' });
  }
});

test('connection flags override the variables, and errors name the extension', async () => {
  expect(await steppe([config], 'job owners -token=00000000-0000-4000-8000-000000000000')).toEqual({
    code: 1,
    text: expect.stringMatching(/^extension "owners-command": .*403/),
  });
});

test('help and completion know the command', async () => {
  expect((await steppe([config], 'job -help')).text).toMatch(/owners +list jobs with their owners/);
  expect(await steppe([config, 'relative.hcl'], 'steppe ow job', { COMP_LINE: 'steppe job ow' })).toEqual({
    code: 0,
    text: 'owners\n',
  });
});

test('an agent does not give its commands to the command line', async () => {
  expect(await steppe([], 'job owners')).toEqual({ code: 1, text: expect.stringContaining('unknown command') });
});

test('core commands do not load extensions', async () => {
  const fatal = file('fatal.mjs', 'process.exit(9);');
  expect(await steppe([fatal], 'job status')).toEqual({ code: 0, text: expect.stringContaining('mail') });
});

test('a command with the name of a built-in one is refused, and the built-in one does not run in its place', async () => {
  const path = extension('own.mjs', "bind(CliCommand).toConstantValue({ name: 'events', synopsis: '', run() {} });");
  expect(await steppe([path], 'events')).toEqual({
    code: 1,
    text: 'The command of extension "own" cannot run: "events" conflicts with the built-in command "events"; rename it\n',
  });
  expect(await steppe([path], 'job status')).toEqual({ code: 0, text: expect.stringContaining('mail') });
});

test('broken extensions are named, and leave the others working', async () => {
  const broken = [
    'relative.hcl',
    file('empty.hcl', 'region = "north"'),
    file('syntax.mjs', 'export default {{'),
    extension('needy.mjs', "bind(CliCommand).toResolvedValue(() => ({}), [Symbol.for('StateStore')]);"),
    extension('usurper.mjs', "bind(CliCommand).toConstantValue({ name: 'job run', synopsis: '', run() {} });"),
  ];
  const { code, text } = await steppe([...broken, example], 'job owners w');
  expect(code).toBe(0);
  expect(text).toContain('web: ada\n');
  expect(text).toContain('STEPPE_EXTENSIONS: relative.hcl is not an absolute path');
  expect(text).toContain('empty.hcl has no extension block');
  expect(text).toContain('WARNING: Ignoring extension "syntax": ');
  expect(text).toMatch(/Ignoring extension "needy": .*StateStore/);
  expect(text).toContain('extension "usurper": "job run" conflicts with the built-in command');
});

test('a command that can never end is named', async () => {
  const path = extension(
    'stuck.mjs',
    "bind(CliCommand).toConstantValue({ name: 'wait', synopsis: '', run: () => new Promise(() => {}) });",
  );
  expect(await steppe([path], 'wait')).toEqual({
    code: 1,
    text: expect.stringContaining('extension "stuck": the command'),
  });
});

test('overrides of the services of an agent do no harm', async () => {
  const path = extension(
    'override.mjs',
    `const service = Symbol.for('StateStore');
    unbind(service);
    rebind(service).toDynamicValue(() => { throw new Error('resolved'); });
    onActivation(service, () => { throw new Error('activated'); });
    bind(CliCommand).toConstantValue({ name: 'where', synopsis: '', run: ({ stdout }) => stdout.write(runsIn) });`,
  );
  expect(await steppe([path], 'where')).toEqual({ code: 0, text: 'cli' });
});
