import type { Acl, ResolvedCaller } from '@steppe/acl';
import type { AclGate } from './acl-gate.js';
import type { AclRule, Requirement, RequestTarget } from './acl-rule.js';
import type { ApiCall } from '../request/api-call.js';
import type { CallerAccess } from '../request/api-request.js';
import { callerSignal } from '../request/caller-signal.js';
import type { AuditedRequest } from '../pipeline/ports.js';
import { whenReady } from '../pipeline/when-ready.js';

interface AccessContext {
  /** `undefined` if the route has no checks. */
  readonly rule: AclRule | undefined;
  readonly call: ApiCall;
  readonly target: RequestTarget;
  /** `undefined` if the caller has not been resolved. */
  readonly caller: ResolvedCaller | undefined;
  readonly audited?: AuditedRequest | undefined;
}

const VALID_TOKEN: AclRule = { requires: [], tokenErrors: 'plain' };

/** Gives the handler of a route access to the caller's identity and permissions, and records what the handler checks. */
export class RouteAccess implements CallerAccess {
  readonly #gate: AclGate;
  readonly #context: AccessContext;
  /** The handler's additional checks. A stream also ends when the caller fails one of those. */
  readonly #authorized: Requirement[] = [];
  /** The caller whose permissions the reply is based on. */
  #caller: ResolvedCaller | undefined;
  #isCheckPending: boolean;

  constructor(gate: AclGate, context: AccessContext) {
    const { rule, caller } = context;
    this.#gate = gate;
    this.#context = context;
    this.#caller = caller;
    this.#isCheckPending = rule?.requires.length === 0 && (rule.later ?? rule.filteredBy) !== undefined;
  }

  /** Whether the route leaves all checks to its handler, and the handler has not run one yet. */
  get isCheckPending(): boolean {
    return this.#isCheckPending;
  }

  caller(): ResolvedCaller | Promise<ResolvedCaller> {
    return (
      this.#caller ??
      whenReady(this.#gate.caller(this.#context.call), (caller) => {
        this.#context.audited?.by(caller);
        this.#caller ??= caller;
        return this.#caller;
      })
    );
  }

  /** Runs the rule's `precheck`, which does not count as the handler's check. @throws PERMISSION_DENIED */
  precheck(): void {
    const { rule, caller, call, target } = this.#context;
    if (caller === undefined) return;
    const requirement = rule?.precheck?.(caller.acl, target);
    if (requirement !== undefined) this.#gate.enforce([requirement], caller, call, target);
  }

  async permissions(): Promise<Acl> {
    const { acl } = await this.caller();
    this.#isCheckPending = false;
    return acl;
  }

  async allows(requirement: Requirement): Promise<boolean> {
    const isAllowed = await this.#gate.allows(requirement, this.#context.call);
    this.#isCheckPending = false;
    return isAllowed;
  }

  async demand(requirement: Requirement): Promise<void> {
    const { call, target, audited } = this.#context;
    // The body or the object of a request can have another namespace than its URL.
    if (typeof requirement === 'object' && 'namespace' in requirement) audited?.noteNamespace?.(requirement.namespace);
    await this.#gate.authorize(requirement, call, target);
    this.#authorized.push(requirement);
    this.#isCheckPending = false;
  }

  signal(): AbortSignal {
    const { rule, call, target } = this.#context;
    if (rule === undefined && this.#caller === undefined) return call.signal;
    const { requires, tokenErrors } = rule ?? VALID_TOKEN;
    const current = (): AclRule => ({ requires: [...requires, ...this.#authorized], tokenErrors });
    return callerSignal(call.signal, (onEnded) => this.#gate.watch(current, call, target, onEnded));
  }

  /** Repeats the checks that the caller has passed, with its current permissions. @throws PERMISSION_DENIED, TOKEN_REFUSED */
  async recheck(): Promise<void> {
    if (!(await this.isOutdated())) return;
    const { rule = VALID_TOKEN, call, target } = this.#context;
    const requires = [...rule.requires, ...this.#authorized];
    this.#caller = await this.#gate.check({ requires, tokenErrors: rule.tokenErrors }, call, target);
  }

  /** Whether the caller's token or permissions have changed since the request was authorized. */
  async isOutdated(): Promise<boolean> {
    const before = this.#caller;
    if (before === undefined) return this.#authorized.length > 0;
    try {
      const now = await this.#gate.caller(this.#context.call);
      // Resolvers share one `Acl` among equal sets of policies.
      return now.acl !== before.acl || now.token?.modifyIndex !== before.token?.modifyIndex;
    } catch {
      return true;
    }
  }
}
