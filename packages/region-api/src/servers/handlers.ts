import type { AgentClock } from '@steppe/agent-core/internal';
import { AUTOPILOT_CONFIGURATION_WIRE, encodeJson } from '@steppe/domain';
import type { ApiRequest, Reply } from '@steppe/http';
import { bytes, empty, json } from '@steppe/http';
import { JSON_HEADERS } from '@steppe/http/internal';
import type { AutopilotSettings, HealthWatch, RegionHealth, ServerHealth, StateReads } from '@steppe/region';
import { autopilotSettings } from '@steppe/region';
import type { ServerClocks } from '@steppe/region/internal';
import { AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY } from '@steppe/state';
import { formatDurationMs } from '@steppe/values/internal';
import type { HandlersOf } from '../resource.js';
import type { ClusterView } from '../shared/cluster-view.js';
import { readHeaders } from '../shared/read-headers.js';
import { readOptions } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import type { ServerChoice, SERVERS_API } from './contract.js';
import { AUTOPILOT_BODY, UNHEALTHY } from './contract.js';
import type { ServerChanges } from './server-changes.js';

const SETTINGS = { table: AUTOPILOT_CONFIGURATION, key: AUTOPILOT_CONFIGURATION_KEY };

interface ServerHandlersDeps {
  readonly view: ClusterView;
  readonly changes: ServerChanges;
  readonly reads: StateReads;
  readonly settings: AutopilotSettings;
  readonly health: HealthWatch;
  readonly clocks: ServerClocks;
  readonly ownClock: AgentClock;
}

export class ServerHandlers implements HandlersOf<typeof SERVERS_API> {
  readonly #deps: ServerHandlersDeps;

  constructor(deps: ServerHandlersDeps) {
    this.#deps = deps;
  }

  async leader(request: ApiRequest): Promise<Reply> {
    return json(await this.#deps.view.leader(readOptions(request)));
  }

  async peers(request: ApiRequest): Promise<Reply> {
    return json(await this.#deps.view.peers(readOptions(request)));
  }

  async regions(request: ApiRequest): Promise<Reply> {
    return json(await this.#deps.view.regions(readOptions(request)));
  }

  async list(request: ApiRequest): Promise<Reply> {
    const { index, value: servers } = await this.#deps.view.stateServers(readOptions(request));
    return json({
      Index: index,
      Servers: servers.map(({ address, id, name, isLeader, isVoter = true }) => ({
        Address: address,
        ID: id ?? address,
        Leader: isLeader,
        // Nomad: only the address of a server is known after it has left the pool.
        Node: name ?? '(unknown)',
        // Matches the tags of Steppe servers, which do not use Raft.
        RaftProtocol: '3',
        Voter: isVoter,
      })),
    });
  }

  async remove({ parameters: id }: ApiRequest<string>): Promise<Reply> {
    await this.#deps.changes.remove(id);
    return empty();
  }

  async transferLeadership({ parameters: choice }: ApiRequest<ServerChoice>): Promise<Reply> {
    const { from, to } = await this.#deps.changes.transfer(choice);
    return json({
      From: { Address: from.address, ID: from.id },
      To: { Address: to.address, ID: to.id },
      Noop: to === from,
      Err: null,
    });
  }

  async readAutopilot(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [SETTINGS]);
    return json(AUTOPILOT_CONFIGURATION_WIRE.encode(autopilotSettings(read.value)), readHeaders(read));
  }

  async writeAutopilot(request: ApiRequest<{ readonly cas: number | undefined }>): Promise<Reply> {
    const { index, value } = await this.#deps.settings.set(await AUTOPILOT_BODY.read(request), request.parameters.cas);
    return json(value, { 'X-Nomad-Index': `${index}` });
  }

  async health(): Promise<Reply> {
    const latest = await this.#deps.health.latest();
    const value = encodeHealth(latest, this.#deps);
    return latest.isHealthy ? json(value) : bytes(encodeJson(value), JSON_HEADERS, UNHEALTHY);
  }
}

function encodeHealth(
  { isHealthy, failureTolerance, servers }: RegionHealth,
  { clocks, ownClock }: ServerHandlersDeps,
): object {
  const warnings = [ownClock.warning ?? [], clocks.warnings].flat();
  const leader = servers.find((server) => server.isLeader);
  const voters = servers.filter(({ isVoter }) => isVoter);
  return {
    Healthy: isHealthy,
    FailureTolerance: failureTolerance,
    Leader: leader?.id ?? '',
    Voters: [...voters.filter((server) => server.isLeader), ...voters.filter((server) => !server.isLeader)].map(
      ({ id }) => id,
    ),
    Servers: servers.map((server) => encodeServer(server, clocks.offsetOf(server.address)?.offsetMs)),
    ...(warnings.length > 0 && { ClockWarnings: warnings }),
  };
}

const encodeServer = (server: ServerHealth, clockOffsetMs: number | undefined): object => ({
  ID: server.id,
  Name: server.name ?? '(unknown)',
  Address: server.address,
  SerfStatus: server.status,
  Version: server.version,
  Leader: server.isLeader,
  Voter: server.isVoter,
  Healthy: server.isHealthy,
  LastContact: formatDurationMs(server.report.ageMs),
  LastTerm: server.report.term,
  LastIndex: server.report.index,
  // Nomad: whole seconds.
  StableSince: `${new Date(server.stableSinceMs).toISOString().slice(0, 19)}Z`,
  ...(clockOffsetMs !== undefined && { ClockOffset: formatDurationMs(Math.round(clockOffsetMs)) }),
});
