import type { AgentClock } from '@steppe/agent-core/internal';
import { AUTOPILOT_CONFIGURATION_WIRE } from '@steppe/domain/internal';
import { bytes, empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { JSON_HEADERS } from '@steppe/http/internal';
import {
  autopilotSettings,
  type AutopilotSettings,
  type HealthWatch,
  type ServerClocks,
  type StateReads,
} from '@steppe/region/internal';
import { AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY } from '@steppe/state/internal';
import { encodeJson } from '@steppe/values';
import type { HandlersOf } from '../resource.js';
import type { ClusterView } from '../shared/cluster-view.js';
import { readHeaders } from '../shared/read-headers.js';
import { readOptions } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { AUTOPILOT_BODY, UNHEALTHY, type ServerChoice, type SERVERS_API } from './contract.js';
import { encodeRegionHealth, encodeStorageServers, encodeTransfer } from './schemas.js';
import type { ServerChanges } from './server-changes.js';
import type { ServerUrls } from './server-urls.js';

const SETTINGS = { table: AUTOPILOT_CONFIGURATION, key: AUTOPILOT_CONFIGURATION_KEY };

interface ServerHandlersDeps {
  readonly view: ClusterView;
  readonly changes: ServerChanges;
  readonly urls: ServerUrls;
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
    const [urls, outer] = [this.#deps.urls.text(), this.#deps.urls.outerText()];
    return json(await this.#deps.view.leader(readOptions(request)), {
      ...(urls !== '' && { 'X-Steppe-Servers': urls }),
      ...(outer !== '' && { 'X-Steppe-Outer-Servers': outer }),
    });
  }

  async peers(request: ApiRequest): Promise<Reply> {
    return json(await this.#deps.view.peers(readOptions(request)));
  }

  async regions(request: ApiRequest): Promise<Reply> {
    return json(await this.#deps.view.regions(readOptions(request)));
  }

  async list(request: ApiRequest): Promise<Reply> {
    return json(encodeStorageServers(await this.#deps.view.stateServers(readOptions(request))));
  }

  async remove({ parameters: id }: ApiRequest<string>): Promise<Reply> {
    await this.#deps.changes.remove(id);
    return empty();
  }

  async transferLeadership({ parameters: choice }: ApiRequest<ServerChoice>): Promise<Reply> {
    return json(encodeTransfer(await this.#deps.changes.transfer(choice)));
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
    const { health, clocks, ownClock } = this.#deps;
    const latest = await health.latest();
    const value = encodeRegionHealth({
      ...latest,
      servers: latest.servers.map((server) => ({
        ...server,
        clockOffsetMs: clocks.offsetOf(server.address)?.offsetMs,
      })),
      clockWarnings: [ownClock.warning ?? [], clocks.warnings].flat(),
    });
    return latest.isHealthy ? json(value) : bytes(encodeJson(value), JSON_HEADERS, UNHEALTHY);
  }
}
