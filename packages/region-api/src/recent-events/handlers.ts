import { encodeTimestamp } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import type { RecentEvent, RecentEvents } from '@steppe/region/internal';
import type { HandlersOf } from '../resource.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import type { RECENT_EVENTS_API } from './contract.js';

export class RecentEventHandlers implements HandlersOf<typeof RECENT_EVENTS_API> {
  readonly #events: Pick<RecentEvents, 'list'>;

  constructor(events: Pick<RecentEvents, 'list'>) {
    this.#events = events;
  }

  async list(request: ApiRequest<{ readonly limit: number | undefined }>): Promise<Reply> {
    const wanted = namespaceOf(request.query);
    const mayReadNodes = await READ_NODES.allows(request);
    if (!mayReadNodes) await READ_JOBS.authorize(request, wanted);
    const mayReadJobs = READ_JOBS.predicate(request, await request.permissions());
    const isVisible = ({ topic, namespace }: RecentEvent): boolean =>
      topic === 'Job' ? (wanted === '*' || wanted === namespace) && mayReadJobs(namespace) : mayReadNodes;
    return json(this.#events.list().filter(isVisible).slice(0, request.parameters.limit).map(encodeEvent));
  }
}

const encodeEvent = ({ id, level, message, name, namespace, timeMs, topic }: RecentEvent): object => ({
  ID: id,
  Level: level,
  Message: message,
  Name: name,
  Namespace: namespace,
  Time: encodeTimestamp(timeMs),
  Topic: topic,
});
