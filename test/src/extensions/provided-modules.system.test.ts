import { afterAll, expect, test } from '@jest/globals';
import { Program } from '@steppe/testing';
import { dirname, join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { steppePath, workerPath } from '../kit/programs.js';
import { addLoneAgent } from './extended-cluster.js';

const cluster = new Cluster();
afterAll(() => cluster.stop());

const IMPORTS = {
  '@steppe/agent': 'Agent as AgentClass, apiError, defineRoute, json',
  '@steppe/agent/di': 'Agent, ClusterView, HttpRouteContribution',
  '@steppe/region': 'JobRegistry',
  inversify: 'ContainerModule',
};
const imports = Object.entries(IMPORTS).map(([from, names]) => `import { ${names} } from '${from}';`);
const requires = Object.entries(IMPORTS).map(
  ([from, names]) => `const { ${names.replace(' as', ':')} } = require('${from}');`,
);

/** Reports whether its classes are those of the agent. */
const PROBE = `({ name, roles, logger }) => new ContainerModule(({ bind, isBound, onActivation }) => {
  const seen = { token: ClusterView.description, error: apiError('PERMISSION_DENIED').message };
  if (roles.server) seen.registry = isBound(JobRegistry);
  onActivation(Agent, (_context, agent) => ((seen.agent = agent instanceof AgentClass), agent));
  logger.info('probing', { early: true });
  const route = { path: '/v1/' + name, methods: ['GET'], summary: 'Probes.', handle: () => json(seen) };
  const acl = { requires: ['AgentRead'], tokenErrors: 'plain' };
  bind(HttpRouteContribution).toConstantValue({ routes: [defineRoute({ ...route, acl })] });
})`;

cluster.write('files/module.mjs', `import 'reflect-metadata';\n${imports.join('\n')}\nexport default ${PROBE};`);
cluster.write('files/script.cjs', `require('reflect-metadata');\n${requires.join('\n')}\nmodule.exports = ${PROBE};`);
const MANIFEST = { name: '@acme/probe', version: '1.2.3', type: 'module', exports: { import: './index.js' } };
cluster.write('node_modules/@acme/probe/package.json', JSON.stringify(MANIFEST));
cluster.write(
  'node_modules/@acme/probe/index.js',
  `${imports.join('\n')}
  import required from './required.cjs';
  import { own } from "valibot";
  if (required !== ContainerModule || !own) throw new Error('wrong copy');
  export default ${PROBE};`,
);
cluster.write('node_modules/@acme/probe/required.cjs', "module.exports = require('inversify').ContainerModule;");
cluster.write('node_modules/@acme/probe/node_modules/valibot/index.js', 'exports.own = true;');
for (const name of ['inversify', '@steppe/agent']) {
  cluster.write(`node_modules/@acme/probe/node_modules/${name}/index.js`, "throw new Error('second copy');");
}

const BLOCKS = `extension "package" { module = "@acme/probe" }
  extension "module" { module = "./files/module.mjs" }
  extension "script" { module = "script.cjs" directory = "files" }`;

test.each(['server', 'worker'] as const)(
  "files and packages get the %s's own classes, by import and by require",
  async (role) => {
    const agent = await addLoneAgent(cluster, role).start({ config: BLOCKS });
    const { program, url } = agent;
    const get = async (path: string): Promise<unknown> => (await fetch(`${url}/v1/${path}`)).json();
    for (const name of ['package', 'module', 'script']) {
      expect(await get(name)).toEqual({
        agent: true,
        token: '@steppe/agent/ClusterView',
        error: 'Permission denied',
        ...(role === 'server' && { registry: true }),
      });
      await program.waitFor(`extension.${name}: probing: early=true`);
    }
    expect(await get('agent/self')).toMatchObject({
      extensions: [
        { Name: 'package', Package: '@acme/probe', Version: '1.2.3' },
        { Name: 'module' },
        { Name: 'script' },
      ],
    });
    expect(program.stderr).toBe('');

    agent.writeConfig(`${BLOCKS}\nextension "module" { config { changed = true } }`);
    program.kill('SIGHUP');
    await program.waitFor('needs_restart=["extension"]');
  },
);

test.each([
  ['server', steppePath],
  ['worker', workerPath],
])('a thread can import every module that the %s provides', async (role, main) => {
  const provided = join(dirname(main), 'provided');
  const file = cluster.write(
    `${role}-thread.mjs`,
    `import { createRequire } from 'node:module';
      import { isMainThread, Worker } from 'node:worker_threads';
      if (isMainThread) new Worker(new URL(import.meta.url));
      else {
        const require = createRequire(import.meta.url);
        await import("${provided}/register.mjs");
        const names = Object.keys(require('${provided}/modules.json'));
        for (const name of names) if ((await import(name)) !== require(name)) throw new Error(name);
        console.log(names.join(' '));
      }`,
  );
  // pnpm sets NODE_PATH, through which `require` would find another Valibot.
  const environment = { NODE_PATH: undefined };
  const program = new Program(file, [], {
    environment,
    runner: [process.env['STEPPE_TEST_NODE'] ?? process.execPath],
  });
  expect([await program.exit, program.stderr]).toEqual([0, '']);
  expect(program.stdout).toContain('@steppe/runtime/di');
});

test('a program that embeds the bundled worker loads the extensions of its configuration', async () => {
  const file = cluster.write(
    'embeds.mjs',
    `import { defaultAgentConfig, loadConfiguredExtensions } from '${join(dirname(workerPath), 'index.mjs')}';
      const extension = [{ name: 'probe', module: '@acme/probe', directory: '${cluster.directory}', config: null }];
      const [loaded] = await loadConfiguredExtensions({ ...defaultAgentConfig(), extension });
      console.log(loaded.package.version, loaded.config);`,
  );
  const program = new Program(file, []);
  expect([await program.exit, program.output]).toEqual([0, '1.2.3 {}\n']);
});
