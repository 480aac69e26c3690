import type { AutopilotConfiguration } from '@steppe/domain';
import {
  AUTOPILOT_CONFIGURATION_WIRE,
  encodeJson,
  errorMessage,
  formatGoDuration,
  msToNanoseconds,
} from '@steppe/domain';
import type { AclRule, HttpRouteContribution } from '@steppe/http';
import {
  bytes,
  defineRoute,
  json,
  JSON_HEADERS,
  jsonBody,
  LEADER_OF_REGION,
  ONLY_LEADER_OF_REGION,
} from '@steppe/http';
import { accepted, FLAG, written } from '@steppe/http/schema';
import type { AutopilotSettings, HealthWatch, RegionHealth, ServerHealth, StateReads } from '@steppe/region';
import { autopilotSettings } from '@steppe/region';
import { AUTOPILOT_CONFIGURATION, AUTOPILOT_CONFIGURATION_KEY } from '@steppe/state';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { readAround } from '../shared/scheduling-reads.js';
import { serverError } from './errors.js';
import { REGION_HEALTH } from './schemas.js';

export interface AutopilotRoutesDeps {
  readonly reads: () => StateReads;
  readonly settings: () => AutopilotSettings;
  readonly health: () => HealthWatch;
}

const OPERATOR_READ: AclRule = { requires: ['OperatorRead'], tokenErrors: 'plain' };
const OPERATOR_WRITE: AclRule = { requires: ['OperatorWrite'], tokenErrors: 'plain' };
const SETTINGS = { table: AUTOPILOT_CONFIGURATION, key: AUTOPILOT_CONFIGURATION_KEY };
/** Nomad: the status of a report about a region that is not healthy. */
const UNHEALTHY = 429;

/** `/v1/operator/autopilot/…`: the settings for the region's servers, and their health. */
export class AutopilotRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ reads, settings, health }: AutopilotRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/operator/autopilot/configuration',
        methods: ['GET'],
        summary: 'Read the settings for the servers of the region.',
        describes: { blocks: true, reply: written(AUTOPILOT_CONFIGURATION_WIRE) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: OPERATOR_READ,
        handle: async (request) => {
          const read = await readAround(reads(), request, SETTINGS);
          return json(AUTOPILOT_CONFIGURATION_WIRE.encode(autopilotSettings(read.value)), readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/operator/autopilot/configuration',
        methods: ['PUT', 'POST'],
        summary: 'Replace the settings for the servers of the region.',
        describes: { query: CAS, body: accepted(AUTOPILOT_CONFIGURATION_WIRE), reply: FLAG },
        commonParameters: true,
        answeredBy: ONLY_LEADER_OF_REGION,
        acl: OPERATOR_WRITE,
        parameters: (query) => ({ cas: casParameter(query) }),
        handle: async (request) => {
          const { index, value } = await settings().set(decoded(await request.body()), request.parameters.cas);
          return json(value, { 'X-Nomad-Index': `${index}` });
        },
      }),
      defineRoute({
        path: '/v1/operator/autopilot/health',
        methods: ['GET'],
        summary: 'Show the health of the servers of the region.',
        describes: {
          reply: REGION_HEALTH,
          otherReplies: { [UNHEALTHY]: { description: 'The region is not healthy.', reply: REGION_HEALTH } },
        },
        commonParameters: true,
        answeredBy: ONLY_LEADER_OF_REGION,
        acl: OPERATOR_READ,
        handle: async () => {
          const latest = await health().latest();
          const value = encodeHealth(latest);
          return latest.isHealthy ? json(value) : bytes(encodeJson(value), JSON_HEADERS, UNHEALTHY);
        },
      }),
    ];
  }
}

/** @throws AUTOPILOT_CONFIG_INVALID */
function decoded(body: Buffer): AutopilotConfiguration {
  try {
    return AUTOPILOT_CONFIGURATION_WIRE.decode(jsonBody(body), 'AutopilotConfig');
  } catch (error) {
    throw serverError('AUTOPILOT_CONFIG_INVALID', errorMessage(error));
  }
}

function encodeHealth({ isHealthy, failureTolerance, servers }: RegionHealth): object {
  const leader = servers.find((server) => server.isLeader);
  const voters = servers.filter(({ isVoter }) => isVoter);
  return {
    Healthy: isHealthy,
    FailureTolerance: failureTolerance,
    Leader: leader?.id ?? '',
    Voters: [...voters.filter((server) => server.isLeader), ...voters.filter((server) => !server.isLeader)].map(
      ({ id }) => id,
    ),
    Servers: servers.map(encodeServer),
  };
}

const encodeServer = (server: ServerHealth): object => ({
  ID: server.id,
  Name: server.name ?? '(unknown)',
  Address: server.address,
  SerfStatus: server.status,
  Version: server.version,
  Leader: server.isLeader,
  Voter: server.isVoter,
  Healthy: server.isHealthy,
  LastContact: formatGoDuration(msToNanoseconds(server.report.ageMs)),
  LastTerm: server.report.term,
  LastIndex: server.report.index,
  // Nomad: whole seconds.
  StableSince: `${new Date(server.stableSinceMs).toISOString().slice(0, 19)}Z`,
});
