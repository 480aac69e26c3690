import type { Clock, Timer } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import type { Acl } from '../decision/acl.js';
import { permissionDenied } from '../errors.js';
import type { ResolvedCaller } from './caller.js';
import type { TokenResolver } from './token-resolver.js';

export interface CallerWatchOptions {
  /**
   * How often every watched caller is checked again, in milliseconds. Default 500, so that a stream ends within a second.
   */
  readonly intervalMs?: number;
}

export interface CallerWatchDeps {
  readonly clock: Clock;
  readonly resolver: TokenResolver;
}

/** A stream or other long-running operation of a caller. */
interface Watched {
  readonly secret: Secret | undefined;
  readonly isStillAllowed: (acl: Acl) => boolean;
  readonly onEnded: (reason: unknown) => void;
  isAsking: boolean;
}

type ResolvedBySecret = Map<string | undefined, ReturnType<TokenResolver['resolve']>>;

/**
 * Ends the streams of callers that lose the right to them: their token expires or is deleted, or one of their policies or
 * roles changes. All watches share one timer, which only runs while there are any.
 */
export class CallerWatch {
  readonly #intervalMs: number;
  readonly #deps: CallerWatchDeps;
  readonly #watched = new Set<Watched>();
  #ticker: Timer | undefined;

  constructor({ intervalMs = 500 }: CallerWatchOptions, deps: CallerWatchDeps) {
    this.#intervalMs = intervalMs;
    this.#deps = deps;
  }

  get size(): number {
    return this.#watched.size;
  }

  /**
   * @param isStillAllowed - the check that the caller passed at the start
   * @param onEnded - called at most once, with the error that the caller would get now
   * @returns a function that stops watching
   */
  watch(
    secret: Secret | undefined,
    isStillAllowed: (acl: Acl) => boolean,
    onEnded: (reason: unknown) => void,
  ): () => void {
    const watched: Watched = { secret, isStillAllowed, onEnded, isAsking: false };
    this.#watched.add(watched);
    this.#ticker ??= this.#deps.clock.setTicker(this.#intervalMs, () => this.#lookAtAll());
    return () => this.#forget(watched);
  }

  #lookAtAll(): void {
    // Most watches share a few tokens, and resolving one hashes its secret.
    const callers: ResolvedBySecret = new Map();
    for (const watched of this.#watched) {
      if (!watched.isAsking) this.#lookAt(watched, callers);
    }
  }

  #lookAt(watched: Watched, callers: ResolvedBySecret): void {
    const { secret } = watched;
    try {
      const caller =
        callers.get(secret?.reveal()) ?? this.#deps.resolver.resolve(secret, { maxAgeMs: this.#intervalMs });
      callers.set(secret?.reveal(), caller);
      if (!('then' in caller)) {
        this.#judge(watched, caller);
        return;
      }
      watched.isAsking = true;
      void this.#judgeLater(watched, caller);
    } catch (reason) {
      this.#end(watched, reason);
    }
  }

  async #judgeLater(watched: Watched, caller: Promise<ResolvedCaller>): Promise<void> {
    try {
      this.#judge(watched, await caller);
    } catch (reason) {
      this.#end(watched, reason);
    } finally {
      watched.isAsking = false;
    }
  }

  #judge(watched: Watched, { acl }: ResolvedCaller): void {
    if (!watched.isStillAllowed(acl)) this.#end(watched, permissionDenied());
  }

  #end(watched: Watched, reason: unknown): void {
    if (this.#forget(watched)) watched.onEnded(reason);
  }

  #forget(watched: Watched): boolean {
    const wasWatched = this.#watched.delete(watched);
    if (this.#watched.size === 0) {
      this.#ticker?.cancel();
      this.#ticker = undefined;
    }
    return wasWatched;
  }
}
