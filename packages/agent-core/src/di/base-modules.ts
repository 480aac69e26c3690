import { aclModule } from '@steppe/acl/di';
import type { AgentConfig } from '@steppe/config';
import { configModule } from '@steppe/config/di';
import { logStreamModule } from '@steppe/log-stream/di';
import { profilingModule } from '@steppe/profiling/di';
import { rpcClientModule } from '@steppe/rpc/di';
import { runtimeModule } from '@steppe/runtime/di';
import type { ContainerModule } from 'inversify';
import type { AgentHost } from '../lifecycle/agent-host.js';
import { commonModule } from './common-module.js';
import { hostModule, httpListenerModule } from './host-module.js';
import { createOtlpModule } from './otlp-module.js';
import { createStatsdModule } from './statsd-module.js';

/** The modules that every agent loads first, whatever its roles. */
export function baseModules(options: {
  readonly config: AgentConfig;
  readonly host: AgentHost;
  /** Whether the agent opens the HTTP addresses of its configuration. */
  readonly httpListener: boolean;
}): readonly ContainerModule[] {
  return [
    configModule(options.config),
    hostModule(options.host),
    runtimeModule,
    logStreamModule,
    aclModule,
    profilingModule,
    rpcClientModule,
    commonModule,
    createStatsdModule(options.config),
    createOtlpModule(options.config),
    httpListenerModule(options.httpListener),
  ];
}
