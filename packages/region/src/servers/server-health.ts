import type { AutopilotConfiguration } from '@steppe/domain/internal';
import type { StateEngine } from '@steppe/state';
import type { RegionServer, ServerReport } from './region-server.js';

export interface ServerHealth extends RegionServer {
  readonly isHealthy: boolean;
  /** The latest report. Its age increases while the server does not respond. */
  readonly report: ServerReport;
  /** When the server became healthy or unhealthy, Unix milliseconds. */
  readonly stableSinceMs: number;
}

/** The health of all servers of a region, as its leader sees it. */
export interface RegionHealth {
  readonly isHealthy: boolean;
  /** How many more servers may fail before the region becomes unavailable. */
  readonly failureTolerance: number;
  readonly servers: readonly ServerHealth[];
}

/** The values that decide whether a server is healthy. */
interface HealthInputs {
  readonly server: RegionServer;
  /** Absent if the server has not responded. */
  readonly response: ServerReport | undefined;
  readonly leader: ServerReport;
  readonly settings: AutopilotConfiguration;
}

/** Such a server uses the other members, so it can have the current state and even lead, but the quorum lacks its vote. */
export const hasFailingMember = ({ trouble }: Pick<StateEngine, 'trouble'>): boolean =>
  trouble?.code === 'ETCD_MEMBER_FAILING';

export function isHealthyServer({ server, response, leader, settings }: HealthInputs): boolean {
  if (response?.isMemberFailing === true) return false;
  if (server.isLeader) return true;
  if (server.status !== 'alive' || response === undefined) return false;
  return (
    response.term === leader.term &&
    response.ageMs <= settings.lastContactThresholdMs &&
    response.index + settings.maxTrailingLogs >= leader.index
  );
}

/** @param options.needsMajority - whether the region requires a quorum of voters; otherwise one voter is enough */
export function regionHealth(
  servers: readonly ServerHealth[],
  { needsMajority }: { readonly needsMajority: boolean },
): RegionHealth {
  const voters = servers.filter(({ isVoter }) => isVoter);
  const needed = needsMajority ? Math.floor(voters.length / 2) + 1 : 1;
  return {
    isHealthy: servers.every(({ isHealthy }) => isHealthy),
    failureTolerance: Math.max(0, voters.filter(({ isHealthy }) => isHealthy).length - needed),
    servers,
  };
}
