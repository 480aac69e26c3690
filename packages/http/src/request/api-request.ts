import type { Acl, ResolvedCaller } from '@steppe/acl';
import type { Secret } from '@steppe/values';
import { senderOf } from '../admission/sender.js';
import type { AclRule, Requirement } from '../access/acl-rule.js';
import type { ApiCall, CallerConnection, ForwardedHeader } from './api-call.js';
import type { BodyLimits } from './body.js';
import type { CommonParameters } from './common-parameters.js';
import { jsonBody } from './json-body.js';
import type { PathParameters } from './path-parameters.js';
import type { Query } from './query.js';

/** What the route of a request declares about its handler. */
interface HandlerContract {
  readonly path: string;
  readonly acl: AclRule | undefined;
  readonly body?: object;
}

interface RequestValues {
  readonly contract?: HandlerContract;
  readonly path: PathParameters;
  readonly query: Query;
  readonly common: CommonParameters;
  readonly parameters: unknown;
  /** The id that this agent was selected by. */
  readonly agentId: string;
  readonly caller?: ResolvedCaller | undefined;
  readonly noteLogin?: ((login: AuditedLogin) => void) | undefined;
  readonly noteEnrollment?: ((enrollment: AuditedEnrollment) => void) | undefined;
}

/** Gives a request access to its caller's identity and permissions. */
export interface CallerAccess {
  caller(): ResolvedCaller | Promise<ResolvedCaller>;
  allows(requirement: Requirement): Promise<boolean>;
  demand(requirement: Requirement): Promise<void>;
  permissions(): Promise<Acl>;
  /** See {@link ApiRequest.signal}. */
  signal(): AbortSignal;
}

/** What is known about a login, for the audit log. */
export interface AuditedLogin {
  readonly authMethod: string;
  /** The user, as the identity provider names it; absent until that is verified. */
  readonly subject?: string;
  /** The accessor ID of the new token. */
  readonly accessorId?: string;
}

/** A machine that has presented a genuine join token, for the audit log. */
export interface AuditedEnrollment {
  readonly joinTokenId: string;
  readonly role: string;
  readonly name: string;
}

/** A request as handlers receive it. @typeParam Checked - the type that `describes.body` of its route has checked */
export class ApiRequest<Parameters = unknown, Checked = unknown> {
  readonly path: PathParameters;
  readonly query: Query;
  /** The common parameters; defaults on routes that ignore them. */
  readonly common: CommonParameters;
  /** The route's own validated parameters. */
  readonly parameters: Parameters;
  /** Adds a login to the audit record, which then counts a failure as a denial. The last call applies. */
  readonly noteLogin?: ((login: AuditedLogin) => void) | undefined;
  /** Makes a join token the caller in the audit record. */
  readonly noteEnrollment?: ((enrollment: AuditedEnrollment) => void) | undefined;
  /** Lets the permissions and bodies of built-in routes verify that the route declares them. */
  readonly contract?: HandlerContract | undefined;
  readonly #call: ApiCall;
  readonly #caller: ResolvedCaller | undefined;
  readonly #access: CallerAccess;
  #agentId: string;
  #signal: AbortSignal | undefined;

  constructor(call: ApiCall, values: RequestValues, access: CallerAccess) {
    this.contract = values.contract;
    this.path = values.path;
    this.query = values.query;
    this.common = values.common;
    this.parameters = values.parameters as Parameters;
    this.noteLogin = values.noteLogin;
    this.noteEnrollment = values.noteEnrollment;
    this.#agentId = values.agentId;
    this.#call = call;
    this.#caller = values.caller;
    this.#access = access;
  }

  /** On routes that target an agent: this agent's member name (server) or node UUID (client). */
  get agentId(): string {
    return this.#agentId;
  }

  /** Sets the id that this agent was selected by. @returns the same request */
  as(agentId: string): this {
    this.#agentId = agentId;
    return this;
  }

  /** Names those who share the time of a busy agent with this caller: its token, its job, or all without a token. */
  get account(): string {
    return senderOf(this.#caller, this.#call).account;
  }

  /** Whether the signal has been used and has aborted. */
  get isEnded(): boolean {
    return this.#signal?.aborted === true;
  }

  get method(): string {
    return this.#call.method;
  }

  /** The raw path and query, still percent-encoded. */
  get url(): string {
    return this.#call.url;
  }

  /** `undefined` unless the request came directly by HTTP, as opposed to through another agent or the Task API. */
  get connection(): CallerConnection | undefined {
    return this.#call.connection;
  }

  /**
   * The IP address of the caller, also for forwarded requests; empty if it is unknown. Client agents can forge it, so it
   * must not grant anything.
   */
  get callerAddress(): string {
    return this.#call.connection?.remoteAddress ?? this.#call.forwardedFor ?? '';
  }

  /** A forwarded header; empty if it is missing. */
  header(name: ForwardedHeader): string {
    return this.#call.header(name);
  }

  /** The credential as presented, for services that check it again elsewhere. */
  get token(): Secret | undefined {
    return this.#call.token;
  }

  /** Aborts when the caller disconnects or loses permission, or when the agent stops. */
  get signal(): AbortSignal {
    this.#signal ??= this.#access.signal();
    return this.#signal;
  }

  /** Resolves the caller. @throws as `TokenResolver.resolve` */
  caller(): ResolvedCaller | Promise<ResolvedCaller> {
    return this.#access.caller();
  }

  /** The caller's permissions, for a handler that filters its reply by them. @throws as `TokenResolver.resolve` */
  async permissions(): Promise<Acl> {
    return this.#access.permissions();
  }

  /** Whether the caller passes a check; an invalid credential fails every check. */
  allows(requirement: Requirement): Promise<boolean> {
    return this.#access.allows(requirement);
  }

  /** Requires the caller to pass a check. @throws PERMISSION_DENIED, TOKEN_REFUSED */
  authorize(requirement: Requirement): Promise<void> {
    return this.#access.demand(requirement);
  }

  /** Reads the complete body. The first call may change the limit of 1 MiB. @throws BODY_TOO_LARGE, BODY_TOO_SLOW, BODIES_FULL */
  body(limits?: BodyLimits): Promise<Buffer> {
    return this.#call.body(limits);
  }

  /**
   * Reads the body as JSON, which the pipeline has checked against `describes.body`. Another `Body` is only a cast.
   * @throws BODY_EMPTY, BODY_INVALID, BODY_TOO_LARGE
   */
  async json<Body = Checked>(): Promise<Body> {
    return jsonBody(await this.body()) as Body;
  }

  /**
   * Reads a large body in chunks, instead of {@link body}. Backpressure reaches the sender, even through forwarding
   * agents.
   * @throws BODY_TOO_LARGE while it is read
   */
  bodyStream(limits: BodyLimits): AsyncIterable<Uint8Array> {
    return this.#call.bodyStream(limits);
  }
}
