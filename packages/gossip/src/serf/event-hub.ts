import { errorMessage } from '@steppe/values';
import type { Clock, Logger } from '@steppe/runtime';
import { Coalescer, type CoalesceTiming } from './coalescer.js';
import { MemberCoalescing } from './member-coalescing.js';
import type { MemberEvent, SerfEvent, UserEvent } from './serf-event.js';
import { UserCoalescing } from './user-coalescing.js';

interface EventHubDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface EventHubOptions {
  readonly memberCoalescing: CoalesceTiming;
  readonly userCoalescing: CoalesceTiming;
}

/** Delivers events to the application, and coalesces bursts if configured. */
export class EventHub {
  readonly #logger: Logger;
  readonly #onError: EventHubDeps['onError'];
  readonly #listeners = new Set<(event: SerfEvent) => void>();
  readonly #members: Coalescer<MemberEvent>;
  readonly #users: Coalescer<UserEvent>;

  constructor(options: EventHubOptions, { clock, logger, onError }: EventHubDeps) {
    this.#onError = onError;
    this.#logger = logger;
    const emit = (event: SerfEvent): void => this.#tell(event);
    this.#members = new Coalescer(options.memberCoalescing, { strategy: new MemberCoalescing(), clock, emit });
    this.#users = new Coalescer(options.userCoalescing, { strategy: new UserCoalescing(), clock, emit });
  }

  /** Subscribes to every event. Exceptions of the listener are logged. @returns a function that unsubscribes it */
  onEvent(listener: (event: SerfEvent) => void, backlog: readonly SerfEvent[] = []): () => void {
    this.#listeners.add(listener);
    for (const event of backlog)
      queueMicrotask(() => this.#tell(event, this.#listeners.has(listener) ? [listener] : []));
    return () => void this.#listeners.delete(listener);
  }

  emit(event: SerfEvent): void {
    // Queries are never delayed, because their senders are waiting.
    if (event.type === 'query') this.#tell(event);
    else if (event.type === 'user') this.#users.add(event);
    else this.#members.add(event);
  }

  /** Delivers the delayed events immediately. */
  flush(): void {
    this.#members.flush();
    this.#users.flush();
  }

  #tell(event: SerfEvent, listeners: Iterable<(event: SerfEvent) => void> = this.#listeners): void {
    for (const listener of listeners) {
      try {
        listener(event);
      } catch (error) {
        this.#logger.error('event listener failed', { event: event.type, error: errorMessage(error) });
        this.#onError?.(error);
      }
    }
  }
}
