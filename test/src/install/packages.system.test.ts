// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, ownLoopbackHost } from '@steppe/testing';
import { cpSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { BOUND_CLASSES, overridingProgram } from './class-token-programs.js';
import { INSTALL_TIMEOUT_MS, Project, tarballs } from './project.js';

const tool = (name: string): string => join(root, 'node_modules/.bin', name);
const names = tarballs().map((file) => /steppe-([\w-]+?)-\d/.exec(file)?.[1] ?? file);

/** Runs an agent with two of the examples. */
const RUN_EXAMPLES = `
import { createServerAgent, defaultAgentConfig, resolveAddresses, withSettings } from '@steppe/server';
import { greetingModule } from './out/add-a-route.js';
import { timerModule } from './out/add-a-task-driver.js';

const roles = { server: { enabled: true, bootstrapExpect: 1 }, client: { enabled: true } };
const config = withSettings(defaultAgentConfig(), { bindAddr: '127.0.0.1', logLevel: 'off', ...roles });
const agent = createServerAgent({
  config: resolveAddresses({ ...config, devMode: true, ports: { http: 0, rpc: 0, serf: 0 } }, () => []),
  modules: [greetingModule, timerModule],
});
await agent.start();
const reply = await fetch(\`http://127.0.0.1:\${agent.httpAddresses[0].port}/v1/acme/greeting?name=Ada\`);
console.log(await reply.text());
await agent.stop();
`;

const BUNDLE_EXAMPLE = `
import { bundleWorker } from '@steppe/worker/bundle';
import { bundleProgram } from './out/bundle-your-program.js';
await bundleProgram('out/your-own-program.js', 'bundle');
await bundleWorker('src/your-own-worker.ts', 'worker');
`;

describe('the tarballs of all packages, installed with npm', () => {
  const project = new Project({ type: 'module' });
  const install = (...packages: readonly string[]): Promise<string> =>
    project.run('npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...packages);
  /** The modules that all packages export, such as `@steppe/state/di`. */
  const entries = (): readonly string[] =>
    names.flatMap((name) => {
      const manifest = readFileSync(join(project.directory, 'node_modules/@steppe', name, 'package.json'), 'utf8');
      const { exports } = JSON.parse(manifest) as { readonly exports: object };
      return Object.keys(exports)
        .filter((entry) => !entry.startsWith('./programs/') && entry !== './package.json')
        .map((entry) => `@steppe/${name}${entry.slice(1)}`);
    });
  const ofExamples = ['express', '@types/express', 'fastify', 'esbuild'];
  beforeAll(() => install(...tarballs(), 'reflect-metadata', 'inversify@8.0.0', ...ofExamples), INSTALL_TIMEOUT_MS);
  afterAll(() => project.delete());

  test('READMEs name the files of the repository instead of linking to them', () => {
    const readme = (name: string): string =>
      readFileSync(join(project.directory, 'node_modules/@steppe', name, 'README.md'), 'utf8');
    expect(names.filter((name) => readme(name).includes('](../'))).toEqual([]);
    expect(readme('acl')).toContain('the tarballs (`docs/alone/README.md#install` in the repository)');
  });

  test('the helper that a program uploads with an app finds its dependency', async () => {
    project.write(
      'helper.mjs',
      `import { cpSync } from 'node:fs';
      import { join, relative } from 'node:path';
      import { listHelper } from './node_modules/@steppe/apps/dist/uploads/helper-files.js';
      const { root, entries, module } = listHelper();
      for (const { type, path } of entries) if (type === 'file') cpSync(path, join(process.argv[2], relative(root, path)));
      console.log(join(process.argv[2], module));`,
    );
    const module = await project.run('node', 'helper.mjs', createTempDirectory());
    expect(await project.run('node', module.trim(), 'shell', 'echo ran')).toBe('ran\n');
  });

  test('the API client installs nothing else', () => {
    const manifest = readFileSync(join(project.directory, 'node_modules/@steppe/api/package.json'), 'utf8');
    expect(JSON.parse(manifest)).not.toHaveProperty('dependencies');
  });

  test(
    'jest loads every entry with its default settings',
    async () => {
      project.write('commonjs/package.json', '{}');
      project.write(
        'commonjs/entries.test.js',
        `test.each(${JSON.stringify(names)})('%s', (name) => {
        const { exports } = require(\`@steppe/\${name}/package.json\`);
        for (const entry of Object.keys(exports).filter((name) => !name.startsWith('./programs/'))) {
          // The main entry of that package has only types.
          const isEmpty = name === 'services' && entry === '.';
          expect(Object.keys(require(\`@steppe/\${name}\${entry.slice(1)}\`)).length === 0).toBe(isEmpty);
        }
      });`,
      );
      expect(await project.run(tool('jest'), '--rootDir=commonjs')).toContain(`${names.length} passed`);
    },
    INSTALL_TIMEOUT_MS,
  );

  test(
    'all types and the examples of docs/extending compile in strict mode, and run, with the oldest and the newest inversify',
    async () => {
      cpSync(join(root, 'docs/extending/src'), join(project.directory, 'src'), {
        recursive: true,
        filter: (file) => !file.endsWith('.test.ts'),
      });
      const checks = { strict: true, exactOptionalPropertyTypes: true, skipLibCheck: false };
      const language = {
        target: 'ES2023',
        module: 'NodeNext',
        experimentalDecorators: true,
        types: ['node'],
        rootDir: 'src',
        outDir: 'out',
      };
      project.write('tsconfig.json', JSON.stringify({ compilerOptions: { ...checks, ...language }, include: ['src'] }));
      const all = entries().map((entry, index) => [`entry${index}`, entry] as const);
      const modules = all.map(([name, entry]) => `import * as ${name} from '${entry}';\nvoid ${name};\n`);
      const commonJs = all.map(([name, entry]) => `import ${name} = require('${entry}');\nvoid ${name};\n`);
      project.write('src/entries.mts', modules.join(''));
      project.write('src/entries.cts', commonJs.join(''));
      project.write('run.js', RUN_EXAMPLES);
      project.write('bundle.js', BUNDLE_EXAMPLE);
      const greeting = '{"Greeting":"Hello, Ada!"}\n';
      await project.run(tool('tsc'), '-p', '.');
      expect(await project.run(process.execPath, 'run.js')).toBe(greeting);
      await project.run(process.execPath, 'bundle.js');
      const bundled = project.start(process.execPath, 'bundle/main.mjs', '-dev', `-bind=${ownLoopbackHost()}`);
      await bundled.waitFor('agent started');
      bundled.kill('SIGINT');
      await bundled.exit;
      expect(await project.run(process.execPath, 'worker/main.mjs', '-version')).toMatch(
        /^acme-worker 1\.2\.0\nSteppe v/,
      );
      await install('inversify@8');
      await project.run(tool('tsc'), '-p', '.');
      expect(await project.run(process.execPath, 'run.js')).toBe(greeting);
    },
    INSTALL_TIMEOUT_MS,
  );

  // The test above has installed the newest inversify.
  test.each([
    ['overrides.mjs', (from: string, names: string) => `import { ${names} } from '${from}';`],
    ['overrides.cjs', (from: string, names: string) => `const { ${names} } = require('${from}');`],
  ])('an embedded agent replaces, wraps and injects a service whose token is a class: %s', async (file, statement) => {
    project.write(file, overridingProgram(statement));
    expect(await project.run('node', file)).toBe(
      'rebound\nactivated\ninject function\nget function true\nregistered\n',
    );
  });

  test('the packed server knows every class that is a token in the checkout', async () => {
    const checkout = join(root, 'test');
    const { dependencies } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
    const used = names.filter((name) => `@steppe/${name}` in dependencies);
    project.write('bound.mjs', BOUND_CLASSES);
    project.write('checkout/bound.mjs', BOUND_CLASSES);
    symlinkSync(join(checkout, 'node_modules'), join(project.directory, 'checkout/node_modules'));
    const expected = await project.run('node', 'checkout/bound.mjs', ...used);
    expect(expected).toContain('JobRegistry');
    expect(await project.run('node', 'bound.mjs', ...used)).toBe(expected);
  });
});

test(
  'publint finds no problem in any tarball, and attw none in one of each kind',
  async () => {
    const project = new Project();
    const check = join(root, 'test/src/install/check-tarballs.mjs');
    expect(await project.run(process.execPath, check, ...tarballs())).toBe('');
    await project.delete();
  },
  INSTALL_TIMEOUT_MS,
);
