import {
  allows,
  type Acl,
  type AclCheck,
  type CallerWatch,
  type ResolvedCaller,
  type TokenResolver,
} from '@steppe/acl';
import { callerLabel } from '@steppe/acl/internal';
import type { Logger } from '@steppe/runtime';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import { apiError } from '../errors/api-error.js';
import {
  requirementOf,
  type AclRule,
  type RequestTarget,
  type Requirement,
  type RuleRequirement,
  type TokenErrorStyle,
} from './acl-rule.js';
import { checkArguments } from './check-arguments.js';
import { missingPermission } from './missing-permission.js';
import type { ApiCall } from '../request/api-call.js';

export interface AclGateOptions {
  /** The agent's `enable_debug` setting. */
  readonly enableDebug: boolean;
}

export interface AclGateDeps {
  readonly resolver: TokenResolver;
  readonly watch: CallerWatch;
  readonly logger: Logger;
}

/** Resolves the caller of a request and checks its ACL rule. */
export class AclGate {
  readonly #options: AclGateOptions;
  readonly #deps: AclGateDeps;

  constructor(options: AclGateOptions, deps: AclGateDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Returns synchronously if the resolver does.
   * @param onCaller - receives the caller as soon as it is known, whether allowed or not
   * @throws PERMISSION_DENIED, TOKEN_REFUSED
   */
  check(
    rule: AclRule,
    call: ApiCall,
    target: RequestTarget,
    onCaller?: (caller: ResolvedCaller) => void,
  ): ResolvedCaller | Promise<ResolvedCaller> {
    let caller: ResolvedCaller | Promise<ResolvedCaller>;
    try {
      caller = this.caller(call);
    } catch (error) {
      throw this.#toApiError(error, rule.tokenErrors, call);
    }
    const enforce = (resolved: ResolvedCaller): ResolvedCaller => {
      onCaller?.(resolved);
      return this.enforce(rule.requires, resolved, call, target);
    };
    if (!('then' in caller)) return enforce(caller);
    return caller.then(enforce, (error: unknown) => {
      throw this.#toApiError(error, rule.tokenErrors, call);
    });
  }

  /** Resolves the caller. @throws what the resolver throws */
  caller({ token }: ApiCall): ResolvedCaller | Promise<ResolvedCaller> {
    return this.#deps.resolver.resolve(token);
  }

  /** Whether the caller passes a check; an invalid credential fails every check. */
  async allows(requirement: Requirement, call: ApiCall): Promise<boolean> {
    try {
      return this.#grants((await this.caller(call)).acl, requirement);
    } catch (error) {
      if (isTokenError(error)) return false;
      throw error;
    }
  }

  /**
   * Like {@link check}, for requirements that are only known while the request is handled.
   * @throws PERMISSION_DENIED, TOKEN_REFUSED
   */
  async authorize(requirement: Requirement, call: ApiCall, target: RequestTarget): Promise<void> {
    await this.check({ requires: [requirement], tokenErrors: 'plain' }, call, target);
  }

  /**
   * Checks periodically whether the caller still meets the rule.
   * @param rule - returns the rule, which grows with the checks of the handler
   * @param onEnded - called at most once, with the error that a new request would get.
   * @returns a function that stops the checks
   */
  watch(rule: () => AclRule, call: ApiCall, target: RequestTarget, onEnded: (reason: unknown) => void): () => void {
    const isAllowed = (acl: Acl): boolean => this.#missing(rule().requires, acl, target) === undefined;
    return this.#deps.watch.watch(call.token, isAllowed, (error) =>
      onEnded(this.#toApiError(error, rule().tokenErrors, call)),
    );
  }

  /** Checks a caller that is already resolved. @throws PERMISSION_DENIED */
  enforce(
    requires: readonly RuleRequirement[],
    caller: ResolvedCaller,
    call: ApiCall,
    target: RequestTarget,
  ): ResolvedCaller {
    const missing = this.#missing(requires, caller.acl, target);
    if (missing === undefined) return caller;
    this.logDenial(call, callerLabel(caller), `lacks ${checkLabel(missing)}`);
    const { detail, message } = apiError('PERMISSION_DENIED');
    throw new SteppeError({ ...detail, missing: missingPermission(this.#checkOf(missing), caller, target) }, message);
  }

  #missing(requires: readonly RuleRequirement[], acl: Acl, target: RequestTarget): Requirement | undefined {
    for (const each of requires) {
      const requirement = requirementOf(each, target);
      if (requirement !== undefined && !this.#grants(acl, requirement)) return requirement;
    }
    return undefined;
  }

  #grants(acl: Acl, requirement: Requirement): boolean {
    return allows(acl, this.#checkOf(requirement));
  }

  #checkOf(requirement: Requirement): AclCheck {
    if (typeof requirement !== 'string') return requirement;
    return requirement === 'AgentDebug'
      ? { check: requirement, enableDebug: this.#options.enableDebug }
      : { check: requirement };
  }

  /**
   * Differs from Nomad: an expired or malformed token is always a 403, never a 500 or an empty 200; the texts are the
   * same.
   */
  #toApiError(error: unknown, style: TokenErrorStyle, call: ApiCall): unknown {
    if (!isTokenError(error)) return error;
    const reason = errorMessage(error);
    this.logDenial(call, '', reason);
    if (style === 'denied' || isUnknown(error)) return apiError('PERMISSION_DENIED');
    return apiError(
      'TOKEN_REFUSED',
      style === 'plain' ? reason : `ACL token not found or invalid workload identity: ${reason}`,
    );
  }

  /** @param caller - empty if it is not known */
  logDenial({ id, method, url }: Pick<ApiCall, 'id' | 'method' | 'url'>, caller: string, reason: string): void {
    // The query may contain secrets, and the log entry does not need it.
    const path = url.replace(/\?.*/s, '');
    this.#deps.logger.info('request denied', { request_id: id, method, path, caller, reason });
  }
}

/** For example `AgentRead`, or `OperatorOp(snapshot-save)`. */
function checkLabel(requirement: Requirement): string {
  // Callers with write access to the agent fail this check only if ACLs and `enable_debug` are both off.
  if (requirement === 'AgentDebug') return 'AgentDebug: enable_debug is false';
  if (typeof requirement === 'string') return requirement;
  // The log entry already identifies the caller.
  const shown = Object.entries(checkArguments(requirement)).filter(([name]) => name !== 'claim');
  return `${requirement.check}(${shown.map(([, value]) => String(value)).join(', ')})`;
}

const isUnknown = (error: unknown): boolean =>
  isSteppeError(error, 'ACL_TOKEN_NOT_FOUND') || isSteppeError(error, 'ACL_PERMISSION_DENIED');

/** Whether an error reports an invalid credential. */
export const isTokenError = (error: unknown): boolean =>
  isUnknown(error) || isSteppeError(error, 'ACL_TOKEN_EXPIRED') || isSteppeError(error, 'ACL_TOKEN_MALFORMED');
