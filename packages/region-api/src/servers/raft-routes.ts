import type { HttpRouteContribution, Query } from '@steppe/http';
import { defineRoute, empty, json, LEADER_OF_REGION, MANAGEMENT, ONLY_LEADER_OF_REGION } from '@steppe/http';
import { TEXT } from '@steppe/http/schema';
import { isIP } from 'node:net';
import type { ClusterView } from '../shared/cluster-view.js';
import { readOptions } from '../shared/read-options.js';
import { serverError } from './errors.js';
import { LEADERSHIP_MOVED, STORAGE_SERVERS } from './schemas.js';
import type { ServerChanges, ServerChoice } from './server-changes.js';

export interface RaftRoutesDeps {
  readonly view: () => ClusterView;
  readonly changes: () => ServerChanges;
}

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const UUID_LENGTH = 36;

/** `/v1/operator/raft/…`: the servers that share the state, under the names that Nomad has for its storage. */
export class RaftRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ view, changes }: RaftRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/operator/raft/configuration',
        methods: ['GET'],
        summary: 'List the servers that share the state of the region.',
        describes: { reply: STORAGE_SERVERS },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT,
        handle: async (request) => {
          const { index, value: servers } = await view().stateServers(readOptions(request));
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
        },
      }),
      defineRoute({
        path: '/v1/operator/raft/peer',
        methods: ['DELETE'],
        summary: 'Remove a server from the storage of the region.',
        describes: { query: { id: { ...TEXT, isRequired: true } } },
        commonParameters: true,
        answeredBy: ONLY_LEADER_OF_REGION,
        acl: MANAGEMENT,
        parameters: peerToRemove,
        validateFirst: true,
        handle: async ({ parameters: id }) => {
          await changes().remove(id);
          return empty();
        },
      }),
      defineRoute({
        path: '/v1/operator/raft/transfer-leadership',
        methods: ['PUT', 'POST'],
        summary: 'Let another server lead the region.',
        describes: {
          query: {
            id: { ...TEXT, description: 'The server that shall lead.' },
            address: { ...TEXT, description: 'Its RPC address, instead of its id.' },
          },
          reply: LEADERSHIP_MOVED,
        },
        commonParameters: true,
        answeredBy: ONLY_LEADER_OF_REGION,
        acl: MANAGEMENT,
        parameters: successor,
        validateFirst: true,
        handle: async ({ parameters: choice }) => {
          const { from, to } = await changes().transfer(choice);
          return json({
            From: { Address: from.address, ID: from.id },
            To: { Address: to.address, ID: to.id },
            Noop: to === from,
            Err: null,
          });
        },
      }),
    ];
  }
}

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
