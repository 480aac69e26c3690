import { issuingCaOf, type CertificateIssuer } from '@steppe/agent-core/internal';
import type { JoinTokens } from '@steppe/region/internal';
import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import type { Leadership } from '@steppe/state';
import { errorMessage } from '@steppe/values';

const RETRY = { backoff: { baseMs: 1_000, maxMs: 10_000 }, maxAttempts: 5 };

interface TokenPinningDeps {
  readonly leadership: Leadership;
  readonly issuer: Pick<CertificateIssuer, 'authority'>;
  readonly tokens: JoinTokens;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A new leader ties the join tokens of earlier releases to its CA. Dates alone would miss a change to an older CA. */
export class TokenPinning implements Startable {
  readonly name = 'join-token-pinning';
  /** Before the work phase, in which leadership is gained. */
  readonly phase: Phase = 'membership';
  readonly #deps: TokenPinningDeps;
  #term: AbortController | undefined;
  #unlisten: (() => void) | undefined;

  constructor(deps: TokenPinningDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    this.#unlisten = this.#deps.leadership.onDidChange((isLeader) => {
      this.#term?.abort();
      this.#term = new AbortController();
      if (isLeader) void this.#pin(this.#term.signal);
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    this.#term?.abort();
  }

  async #pin(signal: AbortSignal): Promise<void> {
    const { issuer, tokens, clock, logger } = this.#deps;
    const ca = await issuer.authority().then(issuingCaOf, () => undefined);
    if (ca === undefined) return;
    await retry({ ...RETRY, clock, signal }, () => tokens.pinTo(ca)).catch((error: unknown) => {
      if (!signal.aborted) logger.warn('failed to tie join tokens to the CA', { error: errorMessage(error) });
    });
  }
}
