import 'reflect-metadata';
import type { Agent, AgentHost } from '@steppe/agent';
import { nodeHost } from '@steppe/agent';
import {
  baseModules,
  clientOnlyModule,
  clientRoleModule,
  composeAgent,
  contractsModule,
  expressModule,
  serverRoleModule,
} from '@steppe/agent/di';
import { artifactsModule } from '@steppe/artifacts/di';
import { taskFilesModule } from '@steppe/task-files/di';
import { clientModule } from '@steppe/client/di';
import type { AgentConfig } from '@steppe/config';
import { checkSettings } from '@steppe/config';
import { containersModule } from '@steppe/containers/di';
import { servicesModule } from '@steppe/services/di';
import { SteppeError } from '@steppe/domain';
import { gossipModule } from '@steppe/gossip/di';
import { reverseLinkModule, rpcServerModule, RpcServerOptions } from '@steppe/rpc/di';
import { schedulerModule } from '@steppe/scheduler/di';
import { stateModule } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { builtConsole } from './built-console.js';

export interface ServerAgentOptions {
  readonly config: AgentConfig;
  /** Loaded after the built-in modules, in order: add bindings with `bind`, replace them with `rebind`. */
  readonly modules?: readonly ContainerModule[];
  /** Environment of the agent; by default this process, which reloads an unchanged configuration. */
  readonly host?: AgentHost;
  /**
   * Whether the agent opens the HTTP addresses of its configuration; default true. Without them, the API is only served
   * by `Agent.requestHandler`.
   */
  readonly httpListener?: boolean;
}

const SERVER_MODULES = [stateModule, rpcServerModule, gossipModule, schedulerModule, serverRoleModule];

const CLIENT_MODULES = [
  clientModule,
  containersModule,
  servicesModule,
  artifactsModule,
  taskFilesModule,
  reverseLinkModule,
  clientRoleModule,
];

/** Keeps a server from starting if client agents may call a built-in RPC method that has no schema. */
const requireSchemasModule = new ContainerModule(({ onActivation }) => {
  onActivation(RpcServerOptions, (_, options) => ({ ...options, withoutSchema: 'refuse' as const }));
});

/**
 * Composes an agent with the roles its configuration enables: server, client, or both.
 * @throws CONFIG_INVALID naming a setting that is missing or has an unknown value
 * @throws SERVER_ROLES_MISSING if it enables none; AGENT_WIRING_INVALID naming a binding that is missing, duplicated or fails
 */
export function createServerAgent({ config, modules = [], host, httpListener = true }: ServerAgentOptions): Agent {
  checkSettings(config);
  if (!config.server.enabled && !config.client.enabled) {
    throw new SteppeError(
      { code: 'SERVER_ROLES_MISSING' },
      'the configuration must enable the server or the client role',
    );
  }
  const fullHost = { ...builtConsole(), ...(host ?? nodeHost(process, () => Promise.resolve(config))) };
  return composeAgent([
    ...baseModules({ config, host: fullHost, httpListener }),
    expressModule,
    ...(config.server.enabled ? SERVER_MODULES : [clientOnlyModule]),
    ...(config.client.enabled ? CLIENT_MODULES : []),
    contractsModule(),
    ...(fullHost.extensions ?? []).flatMap((extension) => extension.modules),
    ...(modules.length === 0 ? [requireSchemasModule] : modules),
  ]);
}
