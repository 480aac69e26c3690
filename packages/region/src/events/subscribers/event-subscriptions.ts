import type { EventSubscriber } from '@steppe/extension';
import type { Phase, Startable } from '@steppe/runtime';
import type { Leadership } from '@steppe/state';
import { SharedSlicer } from '@steppe/runtime/internal';
import { collectNamed } from '../../contributions/collect-named.js';
import { Subscription, type SubscriptionDeps } from './subscription.js';
import { TOPIC_TABLES, topicIndexes, type TopicIndexes } from './topic-tables.js';

export interface EventSubscriptionsDeps extends Omit<SubscriptionDeps, 'whenLoaded' | 'slicer'> {
  /** Default: one for these subscribers. */
  readonly slicer?: SharedSlicer;
  readonly subscribers: readonly EventSubscriber[];
  readonly leadership: Leadership;
}

/** Runs a subscription for each event subscriber while this server is the leader. */
export class EventSubscriptions implements Startable {
  readonly name = 'event-subscriptions';
  readonly phase: Phase = 'work';
  readonly #deps: Required<EventSubscriptionsDeps>;
  readonly #subscribers: readonly EventSubscriber[];
  readonly #running: Subscription[] = [];
  /** The term that the subscriptions belong to; `undefined` on a follower. */
  #term: number | undefined;
  #whenLoaded: TopicIndexes = { index: 0, changedAt: new Map() };
  readonly #unlisten: (() => void)[] = [];

  /** @throws if a subscriber is malformed, or two have the same name */
  constructor(deps: EventSubscriptionsDeps) {
    this.#deps = { slicer: SharedSlicer.withTimers(deps.clock), ...deps };
    this.#subscribers = collectNamed('EventSubscriber', deps.subscribers, subscriberProblem);
  }

  async start(): Promise<void> {
    if (this.#subscribers.length === 0) return;
    const { state, leadership } = this.#deps;
    this.#whenLoaded = topicIndexes(state.snapshot());
    this.#unlisten.push(
      state.onDidCommit((commit) => {
        if (commit === undefined) this.#whenLoaded = topicIndexes(state.snapshot());
      }),
      leadership.onDidChange(() => this.#followLeadership()),
    );
    this.#followLeadership();
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#term = undefined;
    await this.#end({ flush: true });
  }

  #followLeadership(): void {
    const { leadership } = this.#deps;
    const term = leadership.isLeader ? leadership.term : undefined;
    if (term === this.#term) return;
    this.#term = term;
    void this.#end({ flush: false });
    if (term === undefined) return;
    const deps = { ...this.#deps, whenLoaded: () => this.#whenLoaded };
    this.#running.push(...this.#subscribers.map((subscriber) => new Subscription(subscriber, deps)));
  }

  async #end(options: { readonly flush: boolean }): Promise<void> {
    await Promise.all(this.#running.splice(0).map((each) => each.end(options)));
  }
}

function subscriberProblem(subscriber: EventSubscriber): string | undefined {
  if (typeof subscriber.handle !== 'function') return 'handle must be a function';
  if (!['undefined', 'function'].includes(typeof subscriber.handleGap)) return 'handleGap must be a function';
  const topics: unknown = subscriber.topics;
  if (!Array.isArray(topics) || topics.length === 0) return 'topics must be an array with at least one topic';
  const known = Object.keys(TOPIC_TABLES);
  const at = topics.findIndex((topic: string) => !known.includes(topic));
  return at < 0 ? undefined : `unknown topic ${JSON.stringify(topics[at])}; the topics are ${known.join(', ')}`;
}
