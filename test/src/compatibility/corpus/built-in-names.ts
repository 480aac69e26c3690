import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CorpusAgent } from './corpus-agent.js';

/** The contribution points whose contributions must have different names, with the package in the name of each token. */
const POINTS = {
  agent: 'HealthCheck HttpRouteContribution SearchContext StatsSection',
  client: 'AllocationHook Fingerprinter TaskDriver',
  extension: 'AclResource Authenticator ConsoleEntry EventSubscriber JobAdmission PlacementRule SecretProvider',
  'log-stream': 'LogSource',
  profiling: 'ProfileContribution',
  rpc: 'ReverseRpcContribution RpcContribution',
  scheduler: 'SchedulerContribution',
  state: 'StateTable',
};

export const TOKENS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(POINTS).flatMap(([owner, points]) =>
    points.split(' ').map((point) => [point, `@steppe/${owner}/${point}`]),
  ),
);

/** An extension that lists all names, as `POINT NAME`, at `/names`. Routes cannot depend on themselves, so Express serves it. */
export const NAMES_EXTENSION = `import { many, provide } from '@steppe/extension';
import { ContainerModule } from 'inversify';
const points = Object.entries(${JSON.stringify(TOKENS)}).map(([point, id]) => [point, many(Symbol.for(id))]);
const namesOf = (each) => each.routes?.map(({ methods, path }) => [methods].flat()[0] + ' ' + path)
  ?? each.endpoints?.map(({ method }) => method.name) ?? [each.formerName ?? each.name ?? each.type];
let names;
export default () => new ContainerModule(({ bind }) => {
  provide(bind(Symbol.for('@steppe/runtime/Startable')), Object.fromEntries(points), (all) => {
    names = Object.entries(all).flatMap(([point, list]) => list.flatMap(namesOf).map((name) => point + ' ' + name));
    return { name: 'names', phase: 'work', async start() {}, async stop() {} };
  });
  bind(Symbol.for('@steppe/agent/ExpressContribution')).toConstantValue({ mount: (app) => void app.get('/names', (_, reply) => reply.json(names)) });
});
`;

/** @param agent - has {@link NAMES_EXTENSION} */
export async function readNames({ agent }: CorpusAgent, checkout: string): Promise<readonly string[]> {
  const urlOf = (path: string): string => pathToFileURL(join(checkout, 'packages', path)).href;
  const program = `import { COMMANDS } from '${urlOf('cli/dist/commands.js')}';
    import { taskFunctions } from '${urlOf('template/dist/index.js')}';
    const commands = COMMANDS.flatMap(({ name, alias, legacyAlias }) => [name, alias ?? [], legacyAlias ?? []].flat());
    const functions = Object.keys(taskFunctions({ env: {}, data: {} }));
    console.log([...commands.map((name) => 'CliCommand ' + name), ...functions.map((name) => 'TemplateFunction ' + name)].join('\\n'));`;
  const listed = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  return [...new Set([...(await agent.json<readonly string[]>('/names')), ...listed.trim().split('\n')])].toSorted();
}
