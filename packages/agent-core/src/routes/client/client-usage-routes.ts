import type { ClientRuntime } from '@steppe/client';
import type { UsageSampler } from '@steppe/client/internal';
import { apiError, defineRoute, json, type HttpRouteContribution } from '@steppe/http';
import { checkedLater, NODE_READ } from '@steppe/http/internal';
import { TEXT } from '@steppe/http/schema';
import { agentError } from '../errors.js';
import { encodeUsageHistory, USAGE_HISTORY } from '../schemas/usage-history.js';
import { ALLOCATION_NODE, allocationTarget, READ_JOB } from './allocation-target.js';
import { NODE_ID, parameters, TARGET_NODE } from './node-target.js';
import { requireAllocation } from './require-allocation.js';

interface ClientUsageRoutesDeps {
  readonly client: () => ClientRuntime;
  /** `undefined` without the client role. */
  readonly sampler: UsageSampler | undefined;
}

/** The last hour of usage of a node and of its allocations. */
export class ClientUsageRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ client, sampler }: ClientUsageRoutesDeps) {
    const requireSampler = (): UsageSampler => {
      if (sampler === undefined) throw apiError('NODE_ID_MISSING');
      return sampler;
    };
    const common = { methods: ['GET'], cors: true, commonParameters: true } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/client/stats/history',
        summary: 'Read the CPU and memory usage of a node during the last hour.',
        describes: { query: NODE_ID, reply: USAGE_HISTORY },
        acl: NODE_READ,
        parameters,
        answeredBy: TARGET_NODE,
        handle: () => json(encodeUsageHistory(requireSampler().hostHistory())),
      }),
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/stats/history',
        summary: 'Read the CPU and memory usage of an allocation during the last hour.',
        describes: {
          query: { task: { ...TEXT, description: 'Default: the sum of all tasks.' } },
          reply: USAGE_HISTORY,
        },
        acl: checkedLater(READ_JOB),
        parameters: (query, path) => ({ ...allocationTarget(path), task: query.get('task') }),
        answeredBy: ALLOCATION_NODE,
        handle: async (request) => {
          const { task } = request.parameters;
          const { id, allocatedResources } = await requireAllocation(client(), request, READ_JOB);
          if (task !== '' && !Object.hasOwn(allocatedResources?.tasks ?? {}, task)) {
            throw agentError('ALLOC_TASK_UNKNOWN', task);
          }
          return json(encodeUsageHistory(requireSampler().allocationHistory(id, task)));
        },
      }),
    ];
  }
}
