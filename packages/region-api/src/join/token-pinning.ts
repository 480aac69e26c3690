import { issuingCaOf, type CertificateIssuer } from '@steppe/agent-core/internal';
import type { JoinTokens } from '@steppe/region/internal';
import type { Clock, Logger, Phase } from '@steppe/runtime';
import { DutyService } from '@steppe/runtime/internal';
import type { Leadership } from '@steppe/state';

interface TokenPinningDeps {
  readonly leadership: Leadership;
  readonly issuer: Pick<CertificateIssuer, 'authority'>;
  readonly tokens: JoinTokens;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A new leader ties the join tokens of earlier releases to its CA. Dates alone would miss a change to an older CA. */
export class TokenPinning extends DutyService {
  readonly name = 'join-token-pinning';
  /** Before the work phase, in which leadership is gained. */
  override readonly phase: Phase = 'membership';
  readonly #deps: TokenPinningDeps;

  constructor(deps: TokenPinningDeps) {
    super({ task: 'tie join tokens to the CA', whileLeading: deps.leadership }, deps);
    this.#deps = deps;
  }

  protected async round(): Promise<void> {
    const { issuer, tokens } = this.#deps;
    const ca = await issuer.authority().then(issuingCaOf, () => undefined);
    if (ca !== undefined) await tokens.pinTo(ca);
  }
}
