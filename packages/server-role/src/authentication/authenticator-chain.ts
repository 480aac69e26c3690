import { signedTokenInvalid } from '@steppe/acl/internal';
import type { Authenticator, Principal } from '@steppe/extension';
import { describeFailure, withoutSecrets } from '@steppe/extension/internal';
import { collectByKey, type Clock, type Logger } from '@steppe/runtime';
import { raceDeadline, rateLimitedLogger } from '@steppe/runtime/internal';
import * as v from 'valibot';

export interface AuthenticatorChainDeps {
  readonly authenticators: readonly Authenticator[];
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface Authenticated {
  readonly authenticator: string;
  readonly principal: Principal;
}

/** For all authenticators together. A client agent gives up on a server after five seconds. */
const TIMEOUT_MS = 4_000;
const NAME = /^[\w-]{1,64}$/;

const names = v.optional(v.pipe(v.array(v.pipe(v.string(), v.maxLength(128))), v.maxLength(256)));
// Strict, because a misspelt expiry would make a token valid for ever.
const PRINCIPAL = v.strictObject({
  name: v.pipe(v.string(), v.regex(/^\P{Cc}{1,256}$/u)),
  policies: names,
  roles: names,
  expiresAtMs: v.optional(v.pipe(v.number(), v.finite())),
});
const REFUSAL = v.object({ refuse: v.string() });

/** Asks the authenticators in order, and checks what they return. */
export class AuthenticatorChain {
  readonly #authenticators: ReadonlyMap<string, Authenticator>;
  readonly #deps: AuthenticatorChainDeps;

  /** @throws an `Error` if a name is invalid or taken */
  constructor(deps: AuthenticatorChainDeps) {
    for (const { name } of deps.authenticators) {
      if (typeof name !== 'string' || !NAME.test(name)) {
        throw new Error(`the name of authenticator ${JSON.stringify(name)} must match ${NAME.source}`);
      }
    }
    this.#authenticators = collectByKey('Authenticator', deps.authenticators, ({ name }) => name);
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
  }

  /**
   * Rejects with ACL_TOKEN_MALFORMED if an authenticator refuses the token or fails.
   * @returns `undefined` if none of them knows it
   */
  async authenticate(token: string): Promise<Authenticated | undefined> {
    const { clock, logger } = this.#deps;
    const endMs = clock.monotonic() + TIMEOUT_MS;
    for (const [name, authenticator] of this.#authenticators) {
      let result: ReturnType<typeof checked>;
      try {
        const limits = { clock, timeoutMs: Math.ceil(endMs - clock.monotonic()) };
        result = checked(await raceDeadline(limits, (signal) => authenticator.authenticate(token, { signal })));
      } catch (error) {
        logger.error('authenticator failed', { authenticator: name, error: describeFailure(error, [token]) });
        throw signedTokenInvalid(`authenticator "${name}" failed; see the log of the server`);
      }
      if (result === undefined) continue;
      if (!('refuse' in result)) return { authenticator: name, principal: result };
      throw signedTokenInvalid(`authenticator "${name}" refused the token: ${withoutSecrets(result.refuse, [token])}`);
    }
    return undefined;
  }
}

/** @throws an `Error` that names the invalid field, but not its value */
function checked(result: unknown): Principal | { readonly refuse: string } | undefined {
  if (result === undefined || v.is(REFUSAL, result)) return result;
  const parsed = v.safeParse(PRINCIPAL, result, { abortEarly: true });
  if (parsed.success) return parsed.output;
  const field = v.getDotPath(parsed.issues[0]);
  throw new Error(
    field === null
      ? 'it returned neither a principal, a refusal nor undefined'
      : `its principal has an invalid or unknown field "${field}"`,
  );
}
