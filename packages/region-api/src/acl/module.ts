import { AgentIdentity } from '@steppe/agent-core/di';
import { isAuthoritative, serverDir } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { AclResource } from '@steppe/extension';
import { Membership } from '@steppe/gossip/di';
import { MountedRoutes } from '@steppe/http/internal';
import {
  AclBootstrap,
  AclPolicies,
  AclRoles,
  AclTokenGc,
  AclTokens,
  BootstrapRecord,
  EVENT_SOURCES,
  findBootstrapFiles,
  OneTimeTokens,
  StateReads,
  type BootstrapFiles,
} from '@steppe/region/internal';
import { Clock, many, namedLogger, provide, Startable } from '@steppe/runtime/di';
import { isLocalPeer } from '@steppe/runtime/internal';
import { Leadership, StateStore } from '@steppe/state/di';
import { msToNanoseconds } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { EventSource } from '../shared/tokens.js';
import { ACL_API } from './contract.js';
import { aclHandlers } from './handlers.js';
import { ResourceReport } from './resource-report.js';

export const aclModule = new ContainerModule(({ bind }) => {
  provide(
    bind(AclPolicies),
    { state: StateStore, resources: many(AclResource) },
    ({ state, resources }) => new AclPolicies(state, resources),
  );
  provide(
    bind(Startable),
    { resources: many(AclResource), state: StateStore, logger: namedLogger('nomad.acl') },
    (deps) => new ResourceReport(deps),
  );
  provide(bind(AclRoles), { state: StateStore }, ({ state }) => new AclRoles(state));
  provide(
    bind(AclTokens),
    { config: AgentConfig, state: StateStore, clock: Clock },
    ({ config: { acl }, ...deps }) =>
      new AclTokens(
        {
          minTtlNs: msToNanoseconds(acl.tokenMinExpirationTtlMs),
          maxTtlNs: msToNanoseconds(acl.tokenMaxExpirationTtlMs),
        },
        deps,
      ),
  );
  provide(bind(OneTimeTokens), { state: StateStore, clock: Clock }, (deps) => new OneTimeTokens(deps));
  provide(
    bind(AclBootstrap),
    { config: AgentConfig, state: StateStore, clock: Clock, logger: namedLogger('nomad.acl') },
    ({ config, ...deps }) => {
      const directory = serverDir(config);
      const resetFile = directory === undefined ? undefined : join(directory, 'acl-bootstrap-reset');
      const files = bootstrapFilesOf(config);
      return new AclBootstrap({ resetFile, ...(isVolatile(config) ? { digestFile: files?.digestFile } : files) }, deps);
    },
  );
  provide(
    bind(BootstrapRecord),
    { config: AgentConfig, identity: AgentIdentity, state: StateStore, clock: Clock, logger: namedLogger('nomad.acl') },
    ({ config, identity, ...deps }) => {
      const hasBootstrap = config.acl.enabled === true && isAuthoritative(config, identity) && !isVolatile(config);
      return new BootstrapRecord(hasBootstrap ? bootstrapFilesOf(config) : undefined, deps);
    },
  );
  bind(Startable).toService(BootstrapRecord);
  provide(
    bind(AclTokenGc),
    {
      config: AgentConfig,
      identity: AgentIdentity,
      state: StateStore,
      leadership: Leadership,
      clock: Clock,
      logger: namedLogger('nomad.acl'),
    },
    ({ config, identity, ...deps }) =>
      new AclTokenGc(
        { thresholdMs: config.server.aclTokenGcThresholdMs, isAuthoritative: isAuthoritative(config, identity) },
        deps,
      ),
  );
  bind(Startable).toService(AclTokenGc);
  provide(
    bind(ACL_API.handlers),
    {
      config: AgentConfig,
      mounted: MountedRoutes,
      resources: many(AclResource),
      reads: StateReads,
      state: StateStore,
      bootstrap: AclBootstrap,
      policies: AclPolicies,
      roles: AclRoles,
      tokens: AclTokens,
      oneTime: OneTimeTokens,
      membership: Membership,
    },
    ({ config: { acl, enableDebug, tls, addresses }, membership, ...deps }) => {
      const isUntrusted = (address: string): boolean => {
        const remoteAddress = address.replace(/^::ffff:/, '');
        const ofServers = [...addresses.http.split(/\s+/), ...membership.members().map((member) => member.address)];
        const isOnServer = ofServers.some((localAddress) => isLocalPeer({ remoteAddress, localAddress }));
        return !isOnServer && !(tls.http && tls.verifyHttpsClient);
      };
      return aclHandlers({ aclEnabled: acl.enabled === true, enableDebug, isUntrusted, ...deps });
    },
  );
  bind(EventSource).toConstantValue(EVENT_SOURCES.aclPolicies);
  bind(EventSource).toConstantValue(EVENT_SOURCES.aclRoles);
  bind(EventSource).toConstantValue(EVENT_SOURCES.aclTokens);
});

function bootstrapFilesOf(config: AgentConfig): BootstrapFiles | undefined {
  const directory = serverDir(config);
  return directory === undefined ? undefined : findBootstrapFiles(config.dataDir || directory, config.tls);
}

/** A state in memory is meant to begin anew with each start. */
const isVolatile = ({ server }: AgentConfig): boolean => server.state.engine === 'memory';
