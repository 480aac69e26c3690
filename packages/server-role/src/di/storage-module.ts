import { AgentAddresses, AgentIdentity, HealthCheck } from '@steppe/agent-core/di';
import {
  progressCheck,
  RequestAdmission,
  RpcCertificates,
  runsMember,
  serverDir,
  ServerPauseGuard,
  StatusPing,
} from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { Membership } from '@steppe/gossip/di';
import { StateReads } from '@steppe/region/internal';
import { ServerHost } from '@steppe/region-api/di';
import { RpcClient } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Random, Startable } from '@steppe/runtime/di';
import { ProgressProbe } from '@steppe/runtime/internal';
import { Leadership, SingleServerOptions, StateEngine, StateOptions, StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { LeaderContact } from '../cluster/leader-contact.js';
import { OutdatedServers } from '../cluster/outdated-servers.js';
import { LeaderCheck, StorageCheck } from '../cluster/server-checks.js';
import { serverPauseGuard } from '../cluster/server-pause-guard.js';
import { ServerPeers } from '../cluster/server-peers.js';
import { IdentityHold } from '../identity/identity-hold.js';
import { memberSettings } from '../state/member-settings.js';
import { StoredMembershipRules } from '../state/membership-rules.js';
import { ServerStartup } from '../state/server-startup.js';
import { stateSettings } from '../state/state-settings.js';

/** The settings and health of the region's storage, and reads from it. */
export const storageModule = new ContainerModule(({ bind }) => {
  provide(
    bind(SingleServerOptions),
    { config: AgentConfig, identity: AgentIdentity, addresses: AgentAddresses, hold: IdentityHold },
    ({ config, identity, addresses, hold }) => ({
      serverId: identity.serverId ?? '',
      rpcAddress: () => addresses.peer,
      bootstrapExpect: config.server.bootstrapExpect,
      heldBack: () => hold.pending,
    }),
  );
  provide(
    bind(StoredMembershipRules),
    { config: AgentConfig },
    ({ config: { autopilot } }) =>
      new StoredMembershipRules({
        cleanupDeadServers: autopilot.cleanupDeadServers ?? true,
        minQuorum: autopilot.minQuorum,
        stabilizationMs: autopilot.serverStabilizationTimeMs,
      }),
  );
  provide(bind(Startable), { rules: StoredMembershipRules, state: StateStore }, ({ rules, state }) =>
    rules.readFrom(state),
  );
  provide(
    bind(StateOptions),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      membership: Membership,
      certificates: RpcCertificates,
      rules: StoredMembershipRules,
      host: ServerHost,
    },
    ({ config, identity, membership, certificates, rules, host: { environment } }) => {
      const sources = { identity, membership, certificates, rules, searchPath: environment['PATH'] ?? '' };
      return stateSettings(config, runsMember(config) ? memberSettings(config, sources) : undefined);
    },
  );
  provide(
    bind(StateReads),
    { leadership: Leadership, state: StateStore, clock: Clock, random: Random },
    (deps) => new StateReads(deps),
  );
  provide(
    bind(ServerStartup),
    { state: StateStore, engine: StateEngine, hold: IdentityHold, clock: Clock, logger: namedLogger('nomad') },
    (deps) => new ServerStartup(deps),
  );
  bind(Startable).toService(ServerStartup);
  bind(RequestAdmission).toService(ServerStartup);
  provide(
    bind(LeaderContact),
    { rpc: RpcClient, clock: Clock },
    ({ rpc, clock }) =>
      new LeaderContact({ clock, ping: (address, options) => rpc.call(address, StatusPing, null, options) }),
  );
  provide(
    bind(LeaderCheck),
    { leadership: Leadership, engine: StateEngine, startup: ServerStartup, contact: LeaderContact },
    ({ leadership, engine, startup, contact }) => new LeaderCheck(leadership, engine, startup, contact),
  );
  bind(HealthCheck).toService(LeaderCheck);
  provide(
    bind(OutdatedServers),
    { identity: AgentIdentity, membership: Membership, leadership: Leadership, logger: namedLogger('nomad') },
    ({ identity: { region }, ...deps }) => new OutdatedServers({ ...deps, region }),
  );
  bind(Startable).toService(OutdatedServers);
  bind(HealthCheck).toService(OutdatedServers);
  provide(
    bind(ServerPauseGuard),
    { config: AgentConfig, identity: AgentIdentity, peers: ServerPeers, leadership: Leadership, state: StateStore },
    ({ config, identity: { region }, peers, leadership, state }) =>
      serverPauseGuard({
        leadership,
        state,
        countOthers: () => (runsMember(config) ? peers.sharingState(region, leadership).length : undefined),
      }),
  );
  provide(bind(StorageCheck), { engine: StateEngine }, ({ engine }) => new StorageCheck(engine));
  bind(HealthCheck).toService(StorageCheck);
  provide(bind(ProgressProbe), { config: AgentConfig, logger: namedLogger('nomad') }, ({ config, logger }) => {
    return new ProgressProbe({ directories: [serverDir(config) ?? []].flat() }, { logger });
  });
  provide(
    bind(Startable),
    { probe: ProgressProbe },
    ({ probe }): Startable => ({
      name: 'progress probe',
      phase: 'storage',
      start: async () => probe.start(),
      stop: async () => probe.stop(),
    }),
  );
  provide(bind(HealthCheck), { probe: ProgressProbe }, ({ probe }) => progressCheck('server', () => probe.problem));
});
