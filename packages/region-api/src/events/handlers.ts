import type { VariableKey } from '@steppe/domain';
import { isOwnNamespace } from '@steppe/domain/internal';
import { flagParameter, JSON_HEADERS, namespaceOf, type StreamSlots } from '@steppe/http/internal';
import type { ApiRequest, Reply, StreamWriter } from '@steppe/http';
import { EventFeed, FeedStream, namespacesOf, type StateEvents } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import type { StateStore } from '@steppe/state';
import type { HandlersOf } from '../resource.js';
import { LIST_VARIABLE } from '../variables/contract.js';
import {
  createFilter,
  hasTopic,
  READ_CSI_VOLUME_EVENTS,
  READ_JOB_EVENTS,
  READ_VOLUME_EVENTS,
  type EVENTS_API,
} from './contract.js';
import { eventError } from './errors.js';

interface EventHandlersDeps {
  /** `server.enable_event_broker`. */
  readonly isEnabled: boolean;
  readonly slots: StreamSlots;
  readonly state: StateStore;
  readonly events: StateEvents<string>;
  readonly clock: Clock;
}

export class EventHandlers implements HandlersOf<typeof EVENTS_API> {
  readonly #deps: EventHandlersDeps;
  readonly #feed: EventFeed;

  constructor(deps: EventHandlersDeps) {
    this.#deps = deps;
    this.#feed = new EventFeed(deps);
  }

  async stream(request: ApiRequest): Promise<Reply> {
    if (!this.#deps.isEnabled) throw eventError('EVENT_BROKER_DISABLED');
    const { query, common } = request;
    const { state } = this.#deps;
    const filter = createFilter(query);
    const namespace = namespaceOf(query);
    const mayRead = (name: string): Promise<boolean> => READ_JOB_EVENTS.allows(request, name);
    const mayReadVolumes = (name: string): Promise<boolean> => READ_VOLUME_EVENTS.allows(request, name);
    const mayReadCsiVolumes = (name: string): Promise<boolean> => READ_CSI_VOLUME_EVENTS.allows(request, name);
    const { workload } = await request.caller();
    const mayList = (variable: VariableKey): Promise<boolean> =>
      LIST_VARIABLE.allows(request, { ...variable, claim: workload });
    if (namespace === '*') {
      // Nomad: a request for all namespaces requires permission for each existing one.
      for (const { name } of namespacesOf(state.snapshot())) {
        if (filter.hasNamespaced) await READ_JOB_EVENTS.authorize(request, name);
        // No namespace pattern grants access to the volumes in Steppe's own namespaces, and the stream omits their
        // events.
        if (isOwnNamespace(name)) continue;
        if (hasTopic(query, 'CSIVolume')) await READ_CSI_VOLUME_EVENTS.authorize(request, name);
        if (hasTopic(query, 'HostVolume')) await READ_VOLUME_EVENTS.authorize(request, name);
      }
    }
    // An index above 2^53 cannot be represented exactly, but no state reaches it.
    const events = new FeedStream(
      { filter, namespace, fromIndex: Number(common.index), reportsGap: flagParameter(query, 'gaps') },
      {
        state,
        feed: this.#feed,
        slicer: REQUEST_SLICER,
        clock: this.#deps.clock,
        mayRead,
        mayReadVolumes,
        mayReadCsiVolumes,
        mayList,
      },
    );
    const release = await this.#deps.slots.take(request);
    const run: StreamWriter = (sink, options) => events.run(sink, options).finally(release);
    const headers = events.checkGap() ? { ...JSON_HEADERS, 'X-Steppe-Event-Gap': 'true' } : JSON_HEADERS;
    return { kind: 'stream', headers, run, isShared: true };
  }
}
