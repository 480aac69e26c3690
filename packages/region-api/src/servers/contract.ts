import { AUTOPILOT_CONFIGURATION_WIRE, type AutopilotConfiguration } from '@steppe/domain/internal';
import { ANY_SERVER, defineContract, jsonBody, LEADER_OF_REGION, MANAGEMENT, type Query } from '@steppe/http';
import {
  decodedBody,
  ONLY_LEADER_OF_REGION,
  OPERATOR_READ,
  OPERATOR_WRITE,
  SERVER_OF_REGION,
} from '@steppe/http/internal';
import { accepted, FLAG, listOf, TEXT, written } from '@steppe/http/schema';
import { errorMessage } from '@steppe/values';
import { isIP } from 'node:net';
import { defineResource } from '../resource.js';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { SERVER_ERRORS, serverError } from './errors.js';
import { LEADERSHIP_MOVED, REGION_HEALTH, STORAGE_SERVERS } from './schemas.js';

/** Names a server by one of its properties. */
export interface ServerChoice {
  readonly by: 'id' | 'address';
  readonly value: string;
}

/** Nomad: the status of the health report of an unhealthy region. */
export const UNHEALTHY = 429;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const UUID_LENGTH = 36;

export const AUTOPILOT_BODY = decodedBody(accepted(AUTOPILOT_CONFIGURATION_WIRE), decodeAutopilot);

/** Open to all callers, even with an invalid token. */
const PUBLIC = { methods: ['GET'], commonParameters: true, acl: undefined } as const;

/** The servers of a region: `/v1/status`, `/v1/operator/raft` and `/v1/operator/autopilot`. */
export const SERVERS_API = defineResource({
  name: 'servers',
  errors: SERVER_ERRORS,
  routes: () => ({
    leader: defineContract({
      ...PUBLIC,
      path: '/v1/status/leader',
      summary: 'Read the RPC address of the leader.',
      describes: { reply: TEXT },
      answeredBy: SERVER_OF_REGION,
    }),
    peers: defineContract({
      ...PUBLIC,
      path: '/v1/status/peers',
      summary: 'List the RPC addresses of the servers in the region.',
      describes: { reply: listOf(TEXT) },
      answeredBy: SERVER_OF_REGION,
    }),
    regions: defineContract({
      ...PUBLIC,
      path: '/v1/regions',
      summary: 'List the regions with an alive server.',
      describes: { reply: listOf(TEXT) },
      answeredBy: ANY_SERVER,
    }),
    list: defineContract({
      path: '/v1/operator/raft/configuration',
      methods: ['GET'],
      summary: 'List the servers that share the state of the region.',
      describes: { reply: STORAGE_SERVERS },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: MANAGEMENT,
    }),
    remove: defineContract({
      path: '/v1/operator/raft/peer',
      methods: ['DELETE'],
      summary: 'Remove a server from the storage of the region.',
      describes: { query: { id: { ...TEXT, isRequired: true } } },
      commonParameters: true,
      answeredBy: ONLY_LEADER_OF_REGION,
      acl: MANAGEMENT,
      parameters: peerToRemove,
      validateFirst: true,
    }),
    transferLeadership: defineContract({
      path: '/v1/operator/raft/transfer-leadership',
      methods: ['PUT', 'POST'],
      summary: 'Transfer leadership to another server.',
      describes: {
        query: {
          id: { ...TEXT, description: 'The next leader.' },
          address: { ...TEXT, description: 'Its RPC address, instead of its id.' },
        },
        reply: LEADERSHIP_MOVED,
      },
      commonParameters: true,
      answeredBy: ONLY_LEADER_OF_REGION,
      acl: MANAGEMENT,
      parameters: successor,
      validateFirst: true,
    }),
    readAutopilot: defineContract({
      path: '/v1/operator/autopilot/configuration',
      methods: ['GET'],
      summary: 'Read the autopilot configuration.',
      describes: { blocks: true, reply: written(AUTOPILOT_CONFIGURATION_WIRE) },
      commonParameters: true,
      answeredBy: LEADER_OF_REGION,
      acl: OPERATOR_READ,
    }),
    writeAutopilot: defineContract({
      path: '/v1/operator/autopilot/configuration',
      methods: ['PUT', 'POST'],
      summary: 'Replace the autopilot configuration.',
      body: AUTOPILOT_BODY,
      describes: { query: CAS, reply: FLAG },
      commonParameters: true,
      answeredBy: ONLY_LEADER_OF_REGION,
      acl: OPERATOR_WRITE,
      parameters: (query) => ({ cas: casParameter(query) }),
    }),
    health: defineContract({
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
    }),
  }),
});

/** @throws PEER_ADDRESS_UNSUPPORTED, PEER_ID_MISSING */
function peerToRemove(query: Query): string {
  if (query.has('address')) throw serverError('PEER_ADDRESS_UNSUPPORTED');
  const id = query.get('id');
  if (id === '') throw serverError('PEER_ID_MISSING');
  return id;
}

/** @throws SUCCESSOR_MISSING, SUCCESSOR_AMBIGUOUS, SUCCESSOR_ID_INVALID, SUCCESSOR_ADDRESS_INVALID */
function successor(query: Query): ServerChoice {
  const [id, address] = [query.get('id'), query.get('address')];
  if (id !== '' && address !== '') throw serverError('SUCCESSOR_AMBIGUOUS');
  if (id !== '') {
    if (id.length !== UUID_LENGTH) throw serverError('SUCCESSOR_ID_INVALID', 'uuid string is wrong length');
    if (!UUID.test(id)) throw serverError('SUCCESSOR_ID_INVALID', 'uuid is improperly formatted');
    return { by: 'id', value: id };
  }
  if (address === '') throw serverError('SUCCESSOR_MISSING');
  if (!isIpWithPort(address)) throw serverError('SUCCESSOR_ADDRESS_INVALID');
  return { by: 'address', value: address };
}

function isIpWithPort(address: string): boolean {
  const [, ipv6 = '', ipv4 = '', port] = /^(?:\[(.+)\]|([^:]+)):(\d{1,5})$/.exec(address) ?? [];
  return (isIP(ipv6) === 6 || isIP(ipv4) === 4) && Number(port) < 65_536;
}

/** @throws AUTOPILOT_CONFIG_INVALID */
function decodeAutopilot(body: Buffer): AutopilotConfiguration {
  try {
    return AUTOPILOT_CONFIGURATION_WIRE.decode(jsonBody(body), 'AutopilotConfig');
  } catch (error) {
    throw serverError('AUTOPILOT_CONFIG_INVALID', errorMessage(error));
  }
}
