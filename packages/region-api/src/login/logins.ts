import { encodeAclToken } from '@steppe/domain';
import type { AuthMethod } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { subjectOf, type Claims, type LoginTokens } from '@steppe/region/internal';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { errorMessage, isSteppeError } from '@steppe/values';
import { writeHeaders } from '../acl/write-headers.js';
import { Authenticator } from './authenticator.js';
import { loginError, quoted } from './errors.js';
import { LoginQueue } from './login-queue.js';
import { LOGIN_METRICS } from './metrics.js';
import { BEGIN_BODY, COMPLETE_BODY, LOGIN_BODY } from './requests.js';

/** Nomad: logins report no index. */
const HEADERS = { ...writeHeaders(0), 'Cache-Control': 'no-store' };

const MAX_LOGGED_LENGTH = 8_192;
/** Providers put tokens for other services into claims, such as those for distributed claims. */
const CREDENTIAL_NAME = /token|secret|passw|credential|key|jwt|nonce|^sid$|_hash$/i;
const JWT = /\beyJ[\w-]{10}/;

export interface LoginsDeps {
  readonly tokens: LoginTokens;
  readonly state: StateStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Attempt {
  readonly request: ApiRequest;
  readonly step: 'login' | 'auth-url' | 'complete-auth';
  readonly authMethod: string;
}

/** @param issue - answers with a token for verified claims */
type Work = (method: AuthMethod, issue: (claims: Claims) => Promise<Reply>) => Promise<Reply>;

/** Answers the requests of logins in turns, and logs and counts their results. */
export class Logins {
  readonly #deps: LoginsDeps;
  readonly #authenticator: Authenticator;
  readonly #queue: LoginQueue;

  /** @param signal - aborts when the agent stops */
  constructor(deps: LoginsDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#authenticator = new Authenticator({ ...deps, signal });
    this.#queue = new LoginQueue(deps.clock);
  }

  async logIn(request: ApiRequest): Promise<Reply> {
    const { authMethod, jwt } = await LOGIN_BODY.read(request);
    return this.#attempt({ request, step: 'login', authMethod }, async (method, issue) =>
      issue(await this.#authenticator.verifyJwt(method, jwt)),
    );
  }

  async begin(request: ApiRequest): Promise<Reply> {
    const asked = await BEGIN_BODY.read(request);
    return this.#attempt({ request, step: 'auth-url', authMethod: asked.authMethod }, async (method) =>
      json({ AuthURL: await this.#authenticator.begin(method, asked) }, HEADERS),
    );
  }

  async complete(request: ApiRequest): Promise<Reply> {
    const asked = await COMPLETE_BODY.read(request);
    return this.#attempt({ request, step: 'complete-auth', authMethod: asked.authMethod }, async (method, issue) =>
      issue(await this.#authenticator.complete(method, asked, request.signal)),
    );
  }

  async #attempt({ request, step, authMethod }: Attempt, work: Work): Promise<Reply> {
    const { clock, logger, metrics } = this.#deps;
    // Only the names of existing methods may become queues and labels.
    this.#method(authMethod);
    const { callerAddress: address, signal } = request;
    const startedAt = clock.monotonic();
    let result = 'ok';
    let subject: string | undefined;
    request.noteLogin?.({ authMethod });
    const run = async (): Promise<Reply> => {
      const method = this.#method(authMethod);
      return work(method, (claims) => {
        subject = subjectOf(claims);
        return this.#issue(request, method, claims);
      });
    };
    try {
      return await this.#queue.run({ authMethod, address, signal }, run);
    } catch (error) {
      result = isSteppeError(error, 'LOGINS_OVERLOADED') ? 'overloaded' : 'failed';
      const fields = {
        auth_method: authMethod,
        step,
        address,
        ...(subject !== undefined && { subject }),
        reason: errorMessage(error),
      };
      logger[result === 'failed' ? 'info' : 'debug']('login failed', fields);
      throw error;
    } finally {
      metrics.incrCounter(LOGIN_METRICS.requests, 1, { auth_method: authMethod, step, result });
      metrics.addSample(LOGIN_METRICS.seconds, (clock.monotonic() - startedAt) / 1_000, { step });
    }
  }

  #method(name: string): AuthMethod {
    const method = this.#deps.tokens.method(name);
    if (method === undefined) throw loginError('LOGIN_METHOD_UNKNOWN', quoted(name));
    return method;
  }

  async #issue(request: ApiRequest, method: AuthMethod, claims: Claims): Promise<Reply> {
    const { tokens, logger } = this.#deps;
    const subject = subjectOf(claims);
    request.noteLogin?.({ authMethod: method.name, subject });
    const who = { auth_method: method.name, subject };
    if (method.config.verboseLogging) logger.info('claims verified', { ...who, claims: loggedClaims(claims) });
    const { value: token } = await tokens.issue(method, claims);
    logger.info('logged in', { ...who, accessor_id: token.accessorId });
    request.noteLogin?.({ authMethod: method.name, subject, accessorId: token.accessorId });
    return json(encodeAclToken(token), HEADERS);
  }
}

/** The claims as JSON, without values that look like credentials. */
const loggedClaims = (claims: Claims): string =>
  JSON.stringify(claims, (name, value: unknown) =>
    CREDENTIAL_NAME.test(name) || (typeof value === 'string' && JWT.test(value)) ? 'redacted' : value,
  ).slice(0, MAX_LOGGED_LENGTH);
