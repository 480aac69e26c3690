import 'reflect-metadata';
import { aclModule } from '@steppe/acl/di';
import type { Agent, AgentHost } from '@steppe/agent';
import { nodeHost } from '@steppe/agent';
import {
  aclRoutesModule,
  aclServerModule,
  clientOnlyModule,
  clientRoleModule,
  commonModule,
  composeAgent,
  hostModule,
  httpListenerModule,
  jobsServerModule,
  roleRoutesModule,
  schedulingModule,
  schedulingRoutesModule,
  serverRoleModule,
} from '@steppe/agent/di';
import { artifactsModule } from '@steppe/artifacts/di';
import { taskFilesModule } from '@steppe/task-files/di';
import { clientModule } from '@steppe/client/di';
import type { AgentConfig } from '@steppe/config';
import { checkSettings } from '@steppe/config';
import { configModule } from '@steppe/config/di';
import { containersModule } from '@steppe/containers/di';
import { servicesModule } from '@steppe/services/di';
import { SteppeError } from '@steppe/domain';
import { gossipModule } from '@steppe/gossip/di';
import { logStreamModule } from '@steppe/log-stream/di';
import { profilingModule } from '@steppe/profiling/di';
import { reverseLinkModule, rpcClientModule, rpcServerModule, RpcServerOptions } from '@steppe/rpc/di';
import { runtimeModule } from '@steppe/runtime/di';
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
  const ofRoles = [
    ...(config.server.enabled
      ? [
          stateModule,
          rpcServerModule,
          gossipModule,
          schedulerModule,
          serverRoleModule,
          schedulingModule,
          aclServerModule,
          jobsServerModule,
        ]
      : [clientOnlyModule]),
    ...(config.client.enabled
      ? [
          clientModule,
          containersModule,
          servicesModule,
          artifactsModule,
          taskFilesModule,
          reverseLinkModule,
          clientRoleModule,
        ]
      : []),
  ];
  return composeAgent([
    configModule(config),
    hostModule({ ...builtConsole(), ...(host ?? nodeHost(process, () => Promise.resolve(config))) }),
    runtimeModule,
    logStreamModule,
    aclModule,
    profilingModule,
    rpcClientModule,
    commonModule,
    httpListenerModule(httpListener),
    ...ofRoles,
    roleRoutesModule,
    aclRoutesModule,
    schedulingRoutesModule,
    ...(modules.length === 0 ? [requireSchemasModule] : modules),
  ]);
}
