import type { VariableKey } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution, Query, Reply, StreamSlotsOptions } from '@steppe/http';
import { defineRoute, namespaceOf, SERVER_OF_REGION, stream, StreamSlots } from '@steppe/http';
import { listOf, NAMESPACE, TEXT } from '@steppe/http/schema';
import type { StateEvents } from '@steppe/region';
import { EventFilter, EventStream, namespacesOf } from '@steppe/region';
import type { Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { eventError } from './errors.js';
import { EVENTS } from './schemas.js';

export interface EventRoutesOptions extends StreamSlotsOptions {
  /** `server.enable_event_broker`. */
  readonly isEnabled: boolean;
}

export interface EventRoutesDeps {
  readonly state: () => StateStore;
  readonly events: () => StateEvents;
  readonly clock: Clock;
}

const READ = 'read-job';
/** The required permissions depend on the requested topics. */
const BY_TOPIC: AclRule = {
  requires: [
    {
      label: 'NsOp(namespace, read-job) for jobs, evaluations, allocations and deployments',
      of: ({ query }) =>
        filterOf(query).hasNamespaced ? { check: 'NsOp', namespace: namespaceOf(query), operation: READ } : undefined,
    },
    {
      label: 'NodeRead for nodes',
      of: ({ query }) => (filterOf(query).hasNodes ? { check: 'NodeRead' } : undefined),
    },
    {
      label: 'Mgmt for everything',
      of: ({ query }) => (filterOf(query).hasOthers ? { check: 'Mgmt' } : undefined),
    },
  ],
  later: 'of each variable Var(namespace, path, list)',
  tokenErrors: 'denied',
};

const QUERY = {
  index: { type: 'integer', minimum: 0, description: 'Starts with the write that has this index.' },
  topic: { ...listOf(TEXT), description: 'Such as `Job`, or `Job:web` for one object. Default: all.' },
} as const;

/** `GET /v1/event/stream`: streams state changes. */
export class EventRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #isEnabled: boolean;
  readonly #slots: StreamSlots;
  readonly #deps: EventRoutesDeps;

  constructor({ isEnabled, ...limits }: EventRoutesOptions, deps: EventRoutesDeps) {
    this.#isEnabled = isEnabled;
    this.#slots = new StreamSlots('event', limits);
    this.#deps = deps;
    this.routes = [
      defineRoute({
        path: '/v1/event/stream',
        methods: ['GET'],
        summary: 'Stream changes of jobs, evaluations, allocations, nodes, node pools, variables and ACL objects.',
        describes: {
          query: { ...NAMESPACE, ...QUERY },
          reply: { media: 'application/json', isStream: true, schema: EVENTS },
        },
        commonParameters: true,
        answeredBy: SERVER_OF_REGION,
        acl: BY_TOPIC,
        handle: (request) => this.#stream(request),
      }),
    ];
  }

  async #stream(request: ApiRequest): Promise<Reply> {
    if (!this.#isEnabled) throw eventError('EVENT_BROKER_DISABLED');
    const { query, common } = request;
    const state = this.#deps.state();
    const filter = filterOf(query);
    const namespace = namespaceOf(query);
    const mayRead = (name: string): Promise<boolean> =>
      request.allows({ check: 'NsOp', namespace: name, operation: READ });
    const { workload } = await request.caller();
    const mayList = (variable: VariableKey): Promise<boolean> =>
      request.allows({ check: 'Var', ...variable, operation: 'list', claim: workload });
    if (namespace === '*' && filter.hasNamespaced) {
      // Nomad: a request for all namespaces requires permission for each existing one.
      for (const { name } of namespacesOf(state.snapshot())) {
        await request.demand({ check: 'NsOp', namespace: name, operation: READ });
      }
    }
    // An index above 2^53 cannot be represented exactly, but no state reaches it.
    const events = new EventStream(
      { filter, namespace, fromIndex: Number(common.index) },
      { state, events: this.#deps.events(), clock: this.#deps.clock, mayRead, mayList },
    );
    const release = await this.#slots.take(request);
    return stream('application/json', (sink, options) => events.run(sink, options).finally(release));
  }
}

/** @throws EVENT_TOPIC_INVALID */
function filterOf(query: Query): EventFilter {
  try {
    return new EventFilter(query.all('topic'));
  } catch (error) {
    if (error instanceof RangeError) throw eventError('EVENT_TOPIC_INVALID', error.message);
    throw error;
  }
}
