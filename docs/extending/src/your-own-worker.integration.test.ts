import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, ownLoopbackHost, Program } from '@steppe/testing';
import { bundleWorker } from '@steppe/worker/bundle';
import { stop as stopEsbuild } from 'esbuild';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const STOCK = fileURLToPath(new URL('../../../apps/worker/dist/bundle', import.meta.url));
const directory = createTempDirectory();
const main = join(directory, 'main.mjs');

beforeAll(() => bundleWorker(fileURLToPath(new URL('./your-own-worker.ts', import.meta.url)), directory));
afterAll(() => stopEsbuild());

const filesIn = (root: string, name: RegExp): readonly string[] =>
  readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((file) => name.test(file))
    .map((file) => join(root, file));

/** The size of the code that a program can load. The stock program never loads the library's CommonJS form. */
const codeSize = (root: string): number =>
  filesIn(root, /\.[cm]js$/)
    .filter((file) => file !== join(STOCK, 'index.cjs'))
    .reduce((sum, file) => sum + statSync(file).size, 0);

async function run(file: string, ...args: readonly string[]): Promise<{ code: unknown; output: string }> {
  const program = new Program(file, args);
  return { code: await program.exit, output: program.output };
}

/** Bundles a program that consists of one module. @returns its path */
async function bundleText(text: string): Promise<string> {
  const project = createTempDirectory();
  writeFileSync(join(project, 'main.ts'), text);
  await bundleWorker(join(project, 'main.ts'), join(project, 'dist'));
  return join(project, 'dist/main.mjs');
}

test('your own worker is at most a tenth larger than steppe-worker', () => {
  expect(codeSize(directory) / codeSize(STOCK)).toBeLessThan(1.1);
});

test('it has no code of the server, and its own module has only your code', () => {
  const sourcesOf = (map: string): readonly string[] =>
    (JSON.parse(readFileSync(map, 'utf8')) as { readonly sources: readonly string[] }).sources;
  const sources = filesIn(directory, /\.map$/).flatMap(sourcesOf);
  const ofServer = /(apps\/server|packages\/(agent|etcd-members|gossip|region|scheduler|server-role|state))\//;
  expect(sources).toContainEqual(expect.stringContaining('packages/client/'));
  expect(sources.filter((source) => ofServer.test(source))).toEqual([]);
  expect(sourcesOf(`${main}.map`).filter((source) => !source.includes('docs/extending/src/'))).toEqual([]);
});

test('it has its own version and name', async () => {
  const [version, ...helps] = await Promise.all([
    run(main, '-version'),
    run(main, '-help'),
    run(main, 'join', '-help'),
    run(main, 'doctor', '-help'),
  ]);
  expect(version).toEqual({ code: 0, output: expect.stringMatching(/^acme-worker 1\.2\.0\nSteppe v\d/) });
  for (const help of helps) expect(help).toEqual({ code: 0, output: expect.stringMatching(/^Usage: acme-worker /) });
});

test('it runs an agent with your modules and with extensions, reloads, and ends on a signal', async () => {
  const [host, data] = [ownLoopbackHost(), createTempDirectory()];
  const extension = `import { defineExtension } from '@steppe/extension';
    export default defineExtension({ setup: () => (console.log('extension is loaded'), []) });`;
  writeFileSync(join(data, 'extension.mjs'), extension);
  const advertise = ['http', 'rpc', 'serf'].map((name) => `${name} = "${host}"`).join('\n');
  writeFileSync(
    join(data, 'worker.hcl'),
    `advertise {\n${advertise}\n}\nextension "acme" { module = "extension.mjs" }`,
  );
  const program = new Program(main, [`-bind=${host}`, `-data-dir=${data}/data`, `-config=${data}/worker.hcl`]);
  await program.waitFor('==> Steppe agent started!');
  expect(program.output).toContain('extension is loaded');
  expect(await (await fetch(`http://${host}:4646/v1/acme/greeting`)).text()).toBe('{"Greeting":"Hello, world!"}');
  program.kill('SIGHUP');
  await program.waitFor('configuration reloaded');
  program.kill('SIGTERM');
  expect(await program.exit).toBe(1);
});

test.each([
  ['{ module: [] }', 'runWorker has no option module; did you mean modules?'],
  ['{ name: "acme worker" }', 'the option name of runWorker must be the name of an executable'],
  ['{ version: 1 }', 'the option version of runWorker must be a string'],
])('the options %s are refused', async (options, message) => {
  const file = await bundleText(`import { runWorker } from '@steppe/worker';\nawait runWorker(${options});`);
  expect(await run(file, '-version')).toEqual({ code: 1, output: expect.stringContaining(message) });
});

test('a program that imports the server is not bundled, and neither is one without a directory', async () => {
  await expect(bundleText("import '@steppe/server';")).rejects.toThrow('a worker has no server');
  await expect(bundleWorker(main, '')).rejects.toThrow('bundleWorker needs two paths');
});
