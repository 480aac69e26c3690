import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import 'reflect-metadata';
import type { Agent, AgentHost } from '@steppe/agent';
import {
  baseModules,
  clientOnlyModule,
  clientRoleModule,
  contractsModule,
  expressModule,
  serverRoleModule,
} from '@steppe/agent/di';
import {
  additionsOf,
  checkOptions,
  invalidOptions,
  RelayedRequestHandler,
  wireAgent,
} from '@steppe/agent-core/internal';
import { artifactsModule } from '@steppe/artifacts/di';
import { taskFilesModule } from '@steppe/task-files/di';
import { vaultModule } from '@steppe/vault/di';
import { clientModule } from '@steppe/client/di';
import { checkSettings, devAgentConfig, type AgentConfig, type AgentSettings } from '@steppe/config';
import { consulModule, consulPoolModule } from '@steppe/consul/di';
import { containersModule } from '@steppe/containers/di';
import { csiModule } from '@steppe/csi/di';
import { dnsModule, dnsStateModule } from '@steppe/dns/di';
import { servicesModule } from '@steppe/services/di';
import type { LoadedExtension } from '@steppe/extension';
import { gossipModule } from '@steppe/gossip/di';
import { AppReverter } from '@steppe/region-api/internal';
import { reverseLinkModule, rpcServerModule } from '@steppe/rpc/di';
import { provide } from '@steppe/runtime/di';
import { schedulerModule } from '@steppe/scheduler/di';
import { stateModule } from '@steppe/state/di';
import { SteppeError } from '@steppe/values';
import { ContainerModule } from 'inversify';

export interface ServerAgentOptions {
  readonly config: AgentConfig;
  /** Loaded after the built-in modules, in order: add bindings with `bind`, replace them with `rebind`. */
  readonly modules?: readonly ContainerModule[];
  /** Loaded after those of the host, and before `modules`. Each `extension` block of the configuration needs one. */
  readonly extensions?: readonly LoadedExtension[];
  /** Environment of the agent; by default this process, which reloads an unchanged configuration. */
  readonly host?: AgentHost;
  /**
   * Whether the agent opens the HTTP addresses of its configuration; default true. Without them, the API is only served
   * by `Agent.requestHandler`.
   */
  readonly httpListener?: boolean;
  /** This option has no effect, because the agent is always strict. `false` is refused. */
  readonly strict?: boolean;
}

/** Options for an agent like `steppe agent -dev`: both roles on loopback, without persistence. */
export interface DevAgentOptions extends Omit<ServerAgentOptions, 'config'> {
  readonly dev: true;
  /** Override those of development mode. Port 0 is any free port. */
  readonly settings?: AgentSettings;
  readonly config?: never;
}

const OPTIONS = ['config', 'dev', 'settings', 'modules', 'extensions', 'host', 'httpListener', 'strict'];

const appReverterModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AppReverter),
    { api: RelayedRequestHandler },
    ({ api }): AppReverter =>
      async (revert, caller) =>
        (await import('./revert-app.js')).revertApp(api, revert, caller),
  );
});

const SERVER_MODULES = [
  stateModule,
  rpcServerModule,
  gossipModule,
  schedulerModule,
  serverRoleModule,
  appReverterModule,
  consulPoolModule,
  dnsStateModule,
];

const CLIENT_MODULES = [
  clientModule,
  containersModule,
  servicesModule,
  artifactsModule,
  taskFilesModule,
  vaultModule,
  csiModule,
  reverseLinkModule,
  clientRoleModule,
];

/**
 * Composes an agent with the roles its configuration enables: server, client, or both.
 * @throws AGENT_OPTIONS_INVALID; CONFIG_INVALID naming a setting that is unknown, missing or invalid
 * @throws SERVER_ROLES_MISSING if it enables none; AGENT_WIRING_INVALID naming a binding that is missing, duplicated or fails
 */
export function createServerAgent(options: ServerAgentOptions | DevAgentOptions): Agent {
  checkOptions('createServerAgent', options, OPTIONS);
  const config = configOf(options);
  const { server, client } = config;
  if (!server.enabled && !client.enabled) {
    throw new SteppeError(
      { code: 'SERVER_ROLES_MISSING' },
      'the configuration must enable the server or the client role',
    );
  }
  const { httpListener = true } = options;
  const { host, added } = additionsOf(config, options);
  const builtIn = [
    ...baseModules({ config, host: { ...findBuiltConsole(), ...host }, httpListener }),
    expressModule,
    ...(server.enabled ? SERVER_MODULES : [clientOnlyModule]),
    ...(client.enabled ? CLIENT_MODULES : []),
    consulModule,
    dnsModule,
    contractsModule(),
  ];
  return wireAgent([...builtIn.map((module) => ({ module })), ...added]);
}

function configOf({ config, dev, settings }: Partial<Record<'config' | 'dev' | 'settings', unknown>>): AgentConfig {
  if (dev === true) {
    if (config !== undefined)
      throw invalidOptions('the options dev and config exclude each other; use settings with dev');
    return devAgentConfig(settings ?? {});
  }
  if (settings !== undefined)
    throw invalidOptions('the option settings needs dev: true; use withSettings for a config');
  checkSettings(config);
  return config;
}

/** The web console, which lies beside the bundled program. Programs that run from their sources have none. */
function findBuiltConsole(): Pick<AgentHost, 'consoleFolder'> {
  const consoleDirectory = fileURLToPath(new URL('./console', import.meta.url));
  return existsSync(consoleDirectory) ? { consoleFolder: consoleDirectory } : {};
}
