import 'reflect-metadata';
// Only types: programs that embed the worker install `@steppe/agent` for them.
import type { Agent, AgentHost } from '@steppe/agent';
import { baseModules, clientOnlyModule, clientRoleModule } from '@steppe/agent-core/di';
import { additionsOf, checkOptions, wireAgent } from '@steppe/agent-core/internal';
import { artifactsModule } from '@steppe/artifacts/di';
import { taskFilesModule } from '@steppe/task-files/di';
import { vaultModule } from '@steppe/vault/di';
import { clientModule } from '@steppe/client/di';
import { checkSettings, type AgentConfig } from '@steppe/config';
import { consulModule } from '@steppe/consul/di';
import { containersModule } from '@steppe/containers/di';
import { csiModule } from '@steppe/csi/di';
import { dnsModule } from '@steppe/dns/di';
import { servicesModule } from '@steppe/services/di';
import type { LoadedExtension } from '@steppe/extension';
import { contractsModule } from '@steppe/region-api/contracts';
import { reverseLinkModule } from '@steppe/rpc/di';
import { SteppeError } from '@steppe/values';
import type { ContainerModule } from 'inversify';

export interface WorkerAgentOptions {
  /** Must enable the client role and no other. */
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

/**
 * Composes a client agent from the same packages as the server app, except those of the server role.
 * @throws AGENT_OPTIONS_INVALID; CONFIG_INVALID naming a setting that is unknown, missing or invalid
 * @throws WORKER_ROLE_INVALID if the configuration enables another role; AGENT_WIRING_INVALID naming an invalid binding
 */
export function createWorkerAgent(options: WorkerAgentOptions): Agent {
  checkOptions('createWorkerAgent', options, ['config', 'modules', 'extensions', 'host', 'httpListener', 'strict']);
  const { config, httpListener = true } = options;
  checkSettings(config);
  if (config.server.enabled || !config.client.enabled) {
    throw new SteppeError(
      { code: 'WORKER_ROLE_INVALID' },
      'the worker app only supports the client role: enable client and disable server, or use the server app',
    );
  }
  const { host, added } = additionsOf(config, options);
  const builtIn = [
    ...baseModules({ config, host, httpListener }),
    clientOnlyModule,
    clientModule,
    containersModule,
    servicesModule,
    artifactsModule,
    taskFilesModule,
    vaultModule,
    csiModule,
    reverseLinkModule,
    clientRoleModule,
    consulModule,
    dnsModule,
    contractsModule(),
  ];
  return wireAgent([...builtIn.map((module) => ({ module })), ...added]);
}
