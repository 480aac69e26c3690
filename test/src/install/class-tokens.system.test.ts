// @needs registry
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { INSTALL_TIMEOUT_MS, Project, tarballs } from './project.js';

const OVERRIDES = `
const settings = { logLevel: 'off', client: { enabled: false } };
const start = (load) => startTestAgent({ modules: [new ContainerModule(load)], settings });
async function register(load) {
  const agent = await start(load);
  const Job = { ID: 'a', TaskGroups: [{ Name: 'g', Tasks: [{ Name: 't', Driver: 'exec' }] }] };
  const { body } = await agent.request('/v1/jobs', { method: 'PUT', body: { Job } });
  await agent.stop();
  return typeof body === 'string' ? body : 'registered';
}
const refuse = (message) => () => Promise.reject(new Error(message));
const part = (name) => ({ name, phase: 'work', start() {}, stop() {} });

async function main() {
  console.log(await register(({ rebind }) => void rebind(JobRegistry).toConstantValue({ register: refuse('rebound') })));
  console.log(await register(({ onActivation }) =>
    onActivation(JobRegistry, (_, registry) => Object.assign(registry, { register: refuse('activated') }))));

  class Decorated {
    constructor(registry) { Object.assign(this, part('decorated')); console.log('inject', typeof registry.register); }
  }
  decorate(injectable(), Decorated);
  decorate(inject(JobRegistry), Decorated, 0);
  const Namesake = class Namespaces {};
  console.log(await register(({ bind }) => {
    bind(Startable).to(Decorated);
    bind(Namesake).toSelf();
    bind(Startable).toDynamicValue((context) => {
      console.log('get', typeof context.get(JobRegistry).register, context.get(Namesake) instanceof Namesake);
      return part('dynamic');
    });
  }));
}
main();
`;
const IMPORTS = {
  '@steppe/region': 'JobRegistry',
  '@steppe/runtime/di': 'Startable',
  '@steppe/server': 'startTestAgent',
  inversify: 'ContainerModule, decorate, inject, injectable',
};

/** Prints the classes of all public entries that an agent has bound. */
const BOUND_CLASSES = `
import { createServerAgent } from '@steppe/server';
import { ContainerModule } from 'inversify';
import { readFileSync } from 'node:fs';
const classes = [];
for (const name of process.argv.slice(2)) {
  const { exports } = JSON.parse(readFileSync(\`node_modules/@steppe/\${name}/package.json\`, 'utf8'));
  for (const path of Object.keys(exports).filter((each) => !/internal|testing|programs|json/.test(each))) {
    classes.push(...Object.values(await import(\`@steppe/\${name}\${path.slice(1)}\`)).filter((each) => typeof each === 'function'));
  }
}
const print = ({ isBound }) => console.log([...new Set(classes.filter((each) => isBound(each)).map(({ name }) => name))].sort().join(' '));
createServerAgent({ dev: true, settings: { logLevel: 'off' }, modules: [new ContainerModule(print)] });
`;

const project = new Project();

beforeAll(async () => {
  const packages = [...tarballs(), 'inversify', 'reflect-metadata'];
  await project.run('npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...packages);
}, INSTALL_TIMEOUT_MS);
afterAll(() => project.delete());

test.each([
  ['overrides.mjs', (from: string, names: string) => `import { ${names} } from '${from}';`],
  ['overrides.cjs', (from: string, names: string) => `const { ${names} } = require('${from}');`],
])('an embedded agent replaces, wraps and injects a service whose token is a class: %s', async (file, statement) => {
  project.write(
    file,
    Object.entries(IMPORTS)
      .map(([from, names]) => statement(from, names))
      .join('\n') + OVERRIDES,
  );
  expect(await project.run('node', file)).toBe('rebound\nactivated\ninject function\nget function true\nregistered\n');
});

test('the packed server knows every class that is a token in the checkout', async () => {
  const checkout = join(root, 'test');
  const names = Object.keys(
    JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).dependencies as object,
  ).flatMap((name) => /^@steppe\/(?!testing)(.*)/.exec(name)?.[1] ?? []);
  project.write('bound.mjs', BOUND_CLASSES);
  project.write('checkout/bound.mjs', BOUND_CLASSES);
  symlinkSync(join(checkout, 'node_modules'), join(project.directory, 'checkout/node_modules'));
  const expected = await project.run('node', 'checkout/bound.mjs', ...names);
  expect(expected).toContain('JobRegistry');
  expect(await project.run('node', 'bound.mjs', ...names)).toBe(expected);
});
