import { ClientRuntime } from '@steppe/client/di';
import { AgentConfig } from '@steppe/config/di';
import { StallWatch } from '@steppe/profiling/di';
import { RpcSecurity, RpcSelf } from '@steppe/rpc/di';
import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { earlierStall } from '../stalls/earlier-stall.js';
import { StallReporting } from '../stalls/stall-reporting.js';
import { StalledAgents } from './tokens.js';

/** Extends the stall watch, so that the servers and the agent's next process learn where the agent is stuck. */
export const stallsModule = new ContainerModule(({ bind }) => {
  const common = { config: AgentConfig, watch: StallWatch, logger: namedLogger('agent.profiling') };
  provide(bind(Startable), common, earlierStall);
  provide(
    bind(Startable),
    {
      ...common,
      self: RpcSelf,
      security: RpcSecurity,
      client: optional(ClientRuntime),
      stalled: optional(StalledAgents),
      clock: Clock,
    },
    (deps) => new StallReporting(deps),
  );
});
