import { TokenResolver } from '@steppe/acl/di';
import { AgentIdentity, TargetResolver } from '@steppe/agent-core/di';
import { ApiRelay, isAuthoritative } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { AuthMethodReplica, RegionReplication, StateReads } from '@steppe/region/internal';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { Leadership, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { ACL_REPLICAS } from '../replication/acl-replicas.js';
import { authMethodListing, authMethodsEndpoint } from '../replication/auth-method-listing.js';
import { JOB_REPLICAS } from '../replication/job-replicas.js';
import { RegionReads } from '../replication/region-reads.js';

/** Copies shared objects from the authoritative region. */
export const replicationModule = new ContainerModule(({ bind }) => {
  provide(
    bind(RegionReplication),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      targets: TargetResolver,
      relay: ApiRelay,
      rpc: RpcClient,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad.replication'),
    },
    ({ config, identity, state, leadership, clock, logger, ...deps }) => {
      const options = { region: config.server.authoritativeRegion, token: () => config.acl.replicationToken };
      const authMethods = new AuthMethodReplica(authMethodListing(options, deps));
      const shared = [...(config.acl.enabled === true ? [...ACL_REPLICAS, authMethods] : []), ...JOB_REPLICAS];
      const replicas = isAuthoritative(config, identity) ? [] : shared;
      return new RegionReplication(replicas, {
        source: new RegionReads(options, deps),
        state,
        leadership,
        clock,
        logger,
      });
    },
  );
  bind(Startable).toService(RegionReplication);
  provide(bind(RpcContribution), { resolver: TokenResolver, reads: StateReads, state: StateStore }, (deps) => ({
    endpoints: [authMethodsEndpoint(deps)],
  }));
});
