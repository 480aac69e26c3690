import { AdmissionRequests, ClosedPorts, hostOf, RevocationCheck } from '@steppe/agent-core/internal';
import { AgentConfig } from '@steppe/config/di';
import { isJoinQuery } from '@steppe/config/internal';
import { Membership } from '@steppe/gossip/di';
import { certificateKey, isEvicted } from '@steppe/region/internal';
import { Clock, provide, Startable } from '@steppe/runtime/di';
import { StateStore } from '@steppe/state/di';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { RegionAddresses } from '../addresses/region-addresses.js';
import { AdmittedAddresses } from '../closed-ports/admitted-addresses.js';
import { MissingServers } from '../closed-ports/missing-servers.js';
import { joinSettings } from '../membership/gossip-settings.js';

const seedsOf = ({ server }: AgentConfig): readonly string[] =>
  (joinSettings(server).retryJoin ?? []).filter((entry) => !isJoinQuery(entry)).map(hostOf);

/** Binds the services that decide whom this server's closed ports admit, and that ask other servers for admission. */
export const closedPortsModule = new ContainerModule(({ bind }) => {
  const shared = { config: AgentConfig, membership: Membership, clock: Clock };
  provide(
    bind(RevocationCheck),
    { state: StateStore },
    ({ state }) =>
      (certificate: string) =>
        isEvicted(state.snapshot(), '', certificateKey(certificate)),
  );
  provide(
    bind(Startable),
    { ...shared, ports: ClosedPorts, addresses: RegionAddresses, state: StateStore },
    ({ config, ...deps }) => new AdmittedAddresses({ ...deps, seeds: seedsOf(config) }),
  );
  provide(bind(Startable), { ...shared, requests: AdmissionRequests }, ({ config, ...deps }) => {
    const urlsFile = config.tls.http && config.dataDir !== '' ? join(config.dataDir, 'server-urls') : undefined;
    return new MissingServers({ ...deps, seeds: seedsOf(config), urlsFile });
  });
});
