import { BUILD } from '@steppe/agent-core';
import {
  FatalErrors,
  InstalledVersion,
  isEmbedded,
  JoinResolver,
  keyringFile,
  lacksClusterKey,
  LocalMember,
  memberName,
  NO_CLUSTER_KEY,
  RpcCertificates,
  runsMember,
  serverDir,
  staysAlone,
} from '@steppe/agent-core/internal';
import { AgentAddresses, AgentIdentity, StatsSection } from '@steppe/agent-core/di';
import { AgentConfig } from '@steppe/config/di';
import { CLOSED_PORTS_TAG, INNER_ADDRESS_TAG, INSTALLED_VERSION, OUTER_ADDRESS_TAG } from '@steppe/domain/internal';
import { isPublicAddress } from '@steppe/values/internal';
import { RetryJoiner, serverTags } from '@steppe/gossip';
import { GossipPoolOptions, MemberGuard, Membership, PoolMember } from '@steppe/gossip/di';
import { RpcClient, RpcContribution } from '@steppe/rpc/di';
import { Clock, namedLogger, provide, Random, Startable, token } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { ServerPeers } from '../cluster/server-peers.js';
import { GossipStats } from '../cluster/server-stats.js';
import { CopyCheck } from '../identity/copy-check.js';
import { IdentityHold } from '../identity/identity-hold.js';
import { RemovalCheck } from '../identity/removal-check.js';
import { gossipTiming, joinSettings } from '../membership/gossip-settings.js';
import { refuseLockout } from '../membership/key-holders.js';
import { memberGuard } from '../membership/member-guard.js';
import { RemovedServers } from '../membership/removed-servers.js';
import { resolvingMembership } from '../membership/resolving-membership.js';

/** Nomad keeps a failed server for three days. */
const RECONNECT_TIMEOUT_MS = 72 * 3_600_000;

const KeyGuard = token<NonNullable<GossipPoolOptions['keyGuard']>>('@steppe/server-role/KeyGuard');

/** This server in the gossip pool. */
export const membershipModule = new ContainerModule(({ bind }) => {
  // The state is resolved on use, because it depends on the gossip pool.
  bind(KeyGuard).toDynamicValue(
    (context) => (before, after) =>
      context.get(RpcCertificates).current === undefined
        ? refuseLockout(() => context.get(StateStore).snapshot(), before, after)
        : undefined,
  );
  provide(
    bind(GossipPoolOptions),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      addresses: AgentAddresses,
      hold: IdentityHold,
      keyGuard: KeyGuard,
      logger: namedLogger('nomad'),
    },
    ({ config, identity, addresses, hold, keyGuard, logger }) => {
      const { server, ports } = config;
      const isAlone = staysAlone(config);
      if (lacksClusterKey(config)) throw new Error(NO_CLUSTER_KEY);
      const directory = serverDir(config);
      const advertisesOuter =
        (addresses.gossipHost === config.advertise.outer || isPublicAddress(addresses.gossipHost)) &&
        addresses.gossipHost !== config.addresses.serf &&
        !/^[0.:]+$/.test(config.addresses.serf);
      return {
        name: memberName(identity),
        host: config.addresses.serf,
        port: ports.serf,
        advertiseHost: addresses.gossipHost,
        tags: () => ({
          ...serverTags({
            id: identity.serverId ?? '',
            region: identity.region,
            datacenter: identity.datacenter,
            build: BUILD.fullVersion,
            rpcAddress: addresses.rpcHost,
            rpcPort: addresses.rpcPort,
            bootstrapExpect: server.bootstrapExpect,
            ...(runsMember(config) ? { etcdPort: server.state.etcd.peerPort } : {}),
            ...(config.tls.http ? { httpsAddress: addresses.http } : {}),
          }),
          ...(config.advertise.outer ? { [OUTER_ADDRESS_TAG]: config.advertise.outer } : {}),
          ...(advertisesOuter ? { [INNER_ADDRESS_TAG]: config.addresses.serf } : {}),
          ...(config.closePorts ? { [CLOSED_PORTS_TAG]: '1' } : {}),
        }),
        timing: { ...gossipTiming(server.gossipProfile), reconnectTimeoutMs: RECONNECT_TIMEOUT_MS },
        // A server that leaves loses its vote, so the agent leaves only if it is configured or told to.
        leaveOnStop: false,
        // The seeds are not joined again. The snapshot and the retry joiner already find the pool, and a removed server
        // must stay out of it.
        rejoinSeeds: false,
        // `lacksClusterKey` has decided whether this server may run without a key.
        insecure: true,
        logger,
        onError: (error) => logger.debug('the gossip pool reports an error', { error }),
        rejoinAfterLeave: server.rejoinAfterLeave,
        keyGuard,
        closure: isAlone ? NO_CLUSTER_KEY : undefined,
        keyringFile: keyringFile(config),
        isolation: () => hold.reason && 'this server is held back',
        ...(server.encrypt.isEmpty ? {} : { encryptKey: server.encrypt }),
        ...(directory === undefined ? {} : { snapshotFile: join(directory, 'serf', 'snapshot') }),
      };
    },
  );
  provide(bind(IdentityHold), {}, () => new IdentityHold());
  provide(
    bind(CopyCheck),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      addresses: AgentAddresses,
      hold: IdentityHold,
      peers: ServerPeers,
      membership: Membership,
      rpc: RpcClient,
      fatal: FatalErrors,
      clock: Clock,
      random: Random,
      logger: namedLogger('nomad'),
    },
    ({ config, identity: { serverId = '', region }, addresses, peers, fatal, ...deps }) => {
      const directory = config.ports.rpc === 0 ? undefined : serverDir(config);
      return new CopyCheck(
        { serverId, address: addresses.peer, file: directory && join(directory, 'addresses.json') },
        { ...deps, servers: () => peers.alive(region), onFatal: (error) => fatal.report(error) },
      );
    },
  );
  bind(Startable).toService(CopyCheck);
  bind(RpcContribution).toService(CopyCheck);
  provide(bind(RemovedServers), {}, () => new RemovedServers());
  provide(
    bind(Startable),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      removed: RemovedServers,
      state: StateStore,
      hold: IdentityHold,
      fatal: FatalErrors,
    },
    ({ config, identity: { serverId = '' }, fatal, ...deps }) => {
      const directory = serverDir(config);
      return new RemovalCheck(
        { serverId, file: directory && join(directory, 'removed') },
        { ...deps, onFatal: (error) => fatal.report(error) },
      );
    },
  );
  provide(
    bind(MemberGuard),
    { config: AgentConfig, identity: AgentIdentity, removed: RemovedServers },
    ({ config, identity, removed }) =>
      memberGuard({
        ownName: memberName(identity),
        region: identity.region,
        open: config.server.openGossipPool,
        embedded: isEmbedded(config),
        removed,
      }),
  );
  provide(
    bind(RetryJoiner),
    {
      config: AgentConfig,
      membership: Membership,
      fatal: FatalErrors,
      resolver: JoinResolver,
      clock: Clock,
      random: Random,
      logger: namedLogger('agent.joiner'),
    },
    ({ config, membership, resolver, fatal, clock, random, logger }) =>
      // The configuration of a single server often names the server itself.
      new RetryJoiner(
        { ...joinSettings(config.server), ...(staysAlone(config) && { retryJoin: [] }) },
        {
          membership: resolvingMembership(membership, resolver, config.server),
          clock,
          random,
          logger,
          onExhausted: (error) => fatal.report(error),
        },
      ),
  );
  bind(Startable).toService(RetryJoiner);
  provide(
    bind(ServerPeers),
    { identity: AgentIdentity, membership: Membership },
    ({ identity, membership }) => new ServerPeers({ ownName: memberName(identity), membership }),
  );
  provide(
    bind(Startable),
    { installed: InstalledVersion, member: PoolMember, logger: namedLogger('nomad') },
    ({ installed, member, logger }): Startable => ({
      name: 'tag of the installed version',
      phase: 'work',
      start: async () =>
        installed.onDidChange((other) => {
          const { [INSTALLED_VERSION.tag]: _earlier, ...tags } = member.serf.local().tags;
          member
            .setTags(other === undefined ? tags : { ...tags, [INSTALLED_VERSION.tag]: other })
            .catch((error: unknown) => logger.debug('failed to announce the installed version', { error }));
        }),
      stop: () => Promise.resolve(),
    }),
  );
  provide(bind(GossipStats), { membership: Membership }, ({ membership }) => new GossipStats(membership));
  bind(LocalMember).toService(Membership);
  bind(StatsSection).toService(GossipStats);
});
