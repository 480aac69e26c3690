// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { addLoneAgent } from '../extensions/extended-cluster.js';
import { Cluster } from '../kit/cluster.js';
import { INSTALL_TIMEOUT_MS, Project, TARBALLS, tarballs } from './project.js';

const QUIET = ['--no-audit', '--no-fund', '--prefer-offline'];
const machine = new Project();
const cluster = new Cluster();
const at = (...path: readonly string[]): string => join(machine.directory, ...path);
const program = (name: string): string => at('node_modules/.bin', name);
const init = (...args: readonly string[]) => machine.run(program('steppe'), 'extension', 'init', ...args);
const npmIn = (directory: string, ...args: readonly string[]) =>
  machine.run('sh', '-c', 'cd "$0" && exec npm "$@"', directory, ...args);

beforeAll(() => machine.run('npm', 'install', ...QUIET, ...tarballs('server', 'worker')), INSTALL_TIMEOUT_MS);
afterAll(async () => {
  await cluster.stop();
  await machine.delete();
});

test(
  'a new project installs, passes its test, builds, and loads in both programs',
  async () => {
    // Outside the directory with the programs, so that it cannot use their packages.
    const project = join(cluster.directory, 'My Acme');
    const output = await init(`-tarballs=${TARBALLS}`, project);
    expect(output).not.toContain('not on npm');
    await npmIn(project, 'install', ...QUIET);
    expect(await npmIn(project, 'test')).toMatch(/Tests: +2 passed/);
    await npmIn(project, 'run', 'build');
    const lock = readFileSync(join(project, 'package-lock.json'), 'utf8');
    expect(lock).not.toMatch(/"resolved": "http[^"]*@steppe/);

    const bare = join(cluster.directory, 'bare');
    for (const file of ['package.json', 'dist']) cpSync(join(project, file), join(bare, file), { recursive: true });
    const [printed = ''] = /extension "my-acme" \{[^}]*\}/.exec(output) ?? [];
    const starts = [
      ['server', 'steppe', printed],
      ['worker', 'steppe-worker', printed.replace(project, bare)],
    ] as const;
    for (const [app, name, config] of starts) {
      const agent = await addLoneAgent(cluster, app).start({ config, executable: program(name) });
      const reply = await agent.request('/v1/ext/my-acme/greet', { method: 'POST', body: { Name: 'Ada' } });
      expect([app, reply.text]).toEqual([app, expect.stringContaining('Hello, Ada!')]);
    }
  },
  INSTALL_TIMEOUT_MS,
);

test('without tarballs, it says where to get those that the project refers to', async () => {
  expect(await init('plain')).toContain('copy its directory "tarballs" into the project');
  cpSync(TARBALLS, at('plain/tarballs'), { recursive: true });
  const files = readFileSync(at('plain/package.json'), 'utf8').match(/(?<="file:)[^"]+/g) ?? [];
  expect(files).not.toEqual([]);
  expect(files.filter((file) => !existsSync(at('plain', file)))).toEqual([]);
});

test('writes nothing if a file exists, or the tarballs are not where the flag says', async () => {
  machine.write('used/src/index.ts', 'mine');
  await expect(init('used')).rejects.toThrow('these files exist: used/src/index.ts');
  expect(readdirSync(at('used'))).toEqual(['src']);
  expect(readFileSync(at('used/src/index.ts'), 'utf8')).toBe('mine');

  mkdirSync(at('linked'));
  symlinkSync(at('elsewhere'), at('linked/tsconfig.json'));
  await expect(init('linked')).rejects.toThrow('these files exist: linked/tsconfig.json');

  await expect(init('package.json')).rejects.toThrow('Error creating package.json/package.json');
  await expect(init('-tarballs=nowhere', 'lost')).rejects.toThrow(/nowhere\/steppe-.* does not exist/);
  expect(existsSync(at('lost'))).toBe(false);
});
