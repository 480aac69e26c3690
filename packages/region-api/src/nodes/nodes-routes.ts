import { encodeNode } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution } from '@steppe/http';
import { defineRoute, json, LEADER_OF_REGION, NODE_READ, NODE_WRITE } from '@steppe/http';
import { FLAG, listOf } from '@steppe/http/schema';
import type { NodeAvailability } from '@steppe/region';
import { regionError } from '@steppe/region';
import type { ClusterView } from '../shared/cluster-view.js';
import { EncodedLists } from '../shared/encoded-lists.js';
import { listReply } from '../shared/list-reply.js';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions, listQuery } from '../shared/read-options.js';
import { nodeChanged } from './node-changed.js';
import { decodeDrain, decodeEligibility } from './node-changes.js';
import { nodeStub, nodeStubOptions } from './node-stub.js';
import { DRAIN_REQUEST, ELIGIBILITY_REQUEST, NODE, NODE_CHANGED, NODE_STUB } from './schemas.js';

export interface NodesRoutesDeps {
  readonly view: () => ClusterView;
  readonly availability: () => NodeAvailability;
}

/** `/v1/nodes` and `/v1/node/:id`: client nodes, their eligibility and their drains. */
export class NodesRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ view, availability }: NodesRoutesDeps) {
    const lists = new EncodedLists();
    this.routes = [
      defineRoute({
        path: '/v1/nodes',
        methods: ['GET'],
        summary: 'List the client nodes of the region.',
        describes: { query: { os: FLAG, resources: FLAG }, blocks: true, isPaged: true, reply: listOf(NODE_STUB) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_READ,
        parameters: nodeStubOptions,
        handle: async (request) => {
          const { common, parameters } = request;
          // Ids are lower-case, but the prefix may be user input.
          const list = { ...listQuery(common), prefix: common.prefix.toLowerCase() };
          const read = await view().nodes(list, blockingReadOptions(request));
          const { rows, nextToken } = read.value;
          const source = { read, version: read.value, parameters: [parameters.os, parameters.resources] };
          return listReply(lists, request, source, () => ({
            rows: rows.map((node) => nodeStub(node, parameters)),
            nextToken,
          }));
        },
      }),
      defineRoute({
        path: '/v1/node/:id',
        methods: ['GET'],
        summary: 'Read a client node.',
        describes: { blocks: true, reply: NODE },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_READ,
        handle: async (request) => {
          const read = await view().node(nodeId(request), blockingReadOptions(request));
          if (read.value === undefined) throw regionError('NODE_NOT_FOUND');
          return json(encodeNode(read.value), readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/node/:id/eligibility',
        methods: ['PUT', 'POST'],
        summary: 'Change the scheduling eligibility of a node.',
        describes: { body: ELIGIBILITY_REQUEST, reply: NODE_CHANGED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_WRITE,
        handle: async (request) => {
          const eligibility = decodeEligibility(await request.body());
          return nodeChanged(await availability().setEligibility(nodeId(request), eligibility));
        },
      }),
      defineRoute({
        path: '/v1/node/:id/drain',
        methods: ['PUT', 'POST'],
        summary: 'Start, change or cancel the drain of a node.',
        describes: { body: DRAIN_REQUEST, reply: NODE_CHANGED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: NODE_WRITE,
        handle: async (request) => {
          const drain = decodeDrain(await request.body());
          return nodeChanged(await availability().setDrain(nodeId(request), drain));
        },
      }),
    ];
  }
}

const nodeId = ({ path }: Pick<ApiRequest, 'path'>): string => path['id'] ?? '';
