// `node modules-of-another-copy.js SERVER`: runs an agent of a bundled `@steppe/server`, with a configuration and modules
// that come from the installed packages. Prints what worked.
import { apiError, defineRoute, json, nodeHost, type Agent } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { defaultAgentConfig, resolveAddresses, withSettings } from '@steppe/config';
import { encodeJson, JsonSnapshot, Secret } from '@steppe/values';
import { LogSink } from '@steppe/log-stream/di';
import { NODES } from '@steppe/state/internal';
import { StateStore } from '@steppe/state/di';
import type { ServerAgentOptions } from '@steppe/server';
import { ContainerModule } from 'inversify';

const [file = ''] = process.argv.slice(2);
const { createServerAgent } = (await import(file)) as {
  readonly createServerAgent: (options: ServerAgentOptions) => Agent;
};

const configWith = (key: number) => {
  const encrypt = new Secret(Buffer.alloc(16, key).toString('base64'));
  const settings = { bindAddr: '127.0.0.1', server: { enabled: true, bootstrapExpect: 1, encrypt } };
  const base = { ...withSettings(defaultAgentConfig(), settings), devMode: true, ports: { http: 0, rpc: 0, serf: 0 } };
  return resolveAddresses(base, () => []);
};
const host = { ...nodeHost(process, () => Promise.resolve(configWith(2))), writeLog: () => undefined };

const log: string[] = [];
const routes = (state: StateStore) => [
  defineRoute({
    path: '/v1/acme/snapshot',
    methods: ['GET'],
    summary: 'Counts nodes.',
    acl: undefined,
    handle: () => {
      const nodes = state.snapshot().rows(NODES).length;
      return json(new JsonSnapshot({ secret: new Secret('x'), nodes }));
    },
  }),
  defineRoute({
    path: '/v1/acme/refusal',
    methods: ['GET'],
    summary: 'Refuses.',
    acl: undefined,
    handle: () => {
      throw apiError('PERMISSION_DENIED');
    },
  }),
];
const module = new ContainerModule(({ bind }) => {
  bind(LogSink).toConstantValue({ write: (line) => void log.push(line) });
  bind(HttpRouteContribution).toResolvedValue((state: StateStore) => ({ routes: routes(state) }), [StateStore]);
});

const agent = createServerAgent({ config: configWith(1), host, modules: [module] });
await agent.start();
const get = async (name: string): Promise<string> => {
  const reply = await fetch(`http://127.0.0.1:${agent.httpAddresses[0]?.port}/v1/acme/${name}`);
  return `${reply.status} ${await reply.text()}`;
};
const [snapshot, refusal] = [await get('snapshot'), await get('refusal')];
await agent.reload();
await agent.stop();
const reloaded = /needs_restart=(.*)/.exec(log.join(''))?.[1];
console.log(encodeJson({ snapshot, refusal, reloaded }));
