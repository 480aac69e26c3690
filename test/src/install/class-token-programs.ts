// Programs of a user who refers to the services of an embedded agent by their classes.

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
const methods = Object.getOwnPropertyNames(JobRegistry.prototype).filter((name) => name !== 'constructor');
const rebound = Object.fromEntries(methods.map((name) => [name, refuse('rebound')]));
const part = (name) => ({ name, phase: 'work', start() {}, stop() {} });

async function main() {
  console.log(await register(({ rebind }) => void rebind(JobRegistry).toConstantValue(rebound)));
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

/** Replaces, wraps and injects a service. @param statement - imports names in the syntax of the program's module system */
export const overridingProgram = (statement: (from: string, names: string) => string): string =>
  Object.entries(IMPORTS)
    .map(([from, names]) => statement(from, names))
    .join('\n') + OVERRIDES;

/** Prints the classes of all public entries that an agent has bound. */
export const BOUND_CLASSES = `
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
