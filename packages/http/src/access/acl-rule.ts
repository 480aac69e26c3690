import type { Acl, AclCheck, AclResource, PlainCheckName } from '@steppe/acl';
import { DEFAULT_NAMESPACE } from '@steppe/domain/internal';
import type { PathParameters } from '../request/path-parameters.js';
import type { Query } from '../request/query.js';

/**
 * An ACL check as routes declare it; checks without arguments are declared by name. `AgentDebug` also considers the
 * agent's `enable_debug`.
 */
export type Requirement = PlainCheckName | 'AgentDebug' | AclCheck;

/** The query and path parameters that a check may depend on. */
export interface RequestTarget {
  readonly query: Query;
  readonly path: PathParameters;
}

/** A check whose arguments come from the request. */
export interface RequestRequirement {
  /** Label for documentation: `NsOpAnyOf(namespace, submit-job, register-job)`. */
  readonly label: string;
  /** Returns `undefined` if the request does not need the check. */
  readonly of: (target: RequestTarget) => AclCheck | undefined;
  /** The added resource that is checked. The agent does not start unless it is bound. */
  readonly resource?: AclResource;
  /** The path parameter that is read. The agent does not start unless the route has it. */
  readonly pathParameter?: string;
}

/** A check whose subject the handler supplies. */
export interface HandlerCheck {
  readonly label: string;
  readonly of: (subject: never) => AclCheck;
}

export type RuleRequirement = Requirement | RequestRequirement;

/** The check that a request needs, if any. */
export const requirementOf = (requirement: RuleRequirement, target: RequestTarget): Requirement | undefined =>
  typeof requirement === 'object' && 'of' in requirement ? requirement.of(target) : requirement;

/**
 * Determines the text for invalid credentials; the status is always 403. `denied`: always `Permission denied`. `plain`:
 * the resolver's text. `explained`: the resolver's text after `ACL token not found or invalid workload identity: `. A
 * well-formed but unknown token is `Permission denied` in all three.
 */
export type TokenErrorStyle = 'denied' | 'plain' | 'explained';

export interface AclRule {
  /** Required checks, in this order. */
  readonly requires: readonly RuleRequirement[];
  /** Checks that only the target agent runs, not the agents that forward the request. Default: none. */
  readonly askedWhereAnswered?: readonly RuleRequirement[];
  /**
   * Describes the checks that the handler runs later, once it knows the object of the request. If `requires` is empty, a
   * successful reply without such a check becomes the error PERMISSION_UNCHECKED, unless it is the empty list of a read.
   */
  readonly later?: string;
  /** Describes the checks that never deny a request, but decide what its reply shows. Enforced like `later`. */
  readonly filteredBy?: string;
  /** The checks that a built-in handler may run. Its `later` and `filteredBy` are derived from them. */
  readonly handlerChecks?: readonly HandlerCheck[];
  /** Has no effect, because only `authorize`, `allows` and `permissions` of a request ever count as a check. */
  readonly strict?: boolean;
  /**
   * Refuses callers that cannot pass the `later` check with any body, before the body is read. Returns a check that the
   * caller must pass, or `undefined` to leave the decision to the handler.
   */
  readonly precheck?: (acl: Acl, target: RequestTarget) => Requirement | undefined;
  readonly tokenErrors: TokenErrorStyle;
}

/** Requires permission to read agents; the reason for an invalid credential is returned. */
export const AGENT_READ: AclRule = { requires: ['AgentRead'], tokenErrors: 'plain' };
export const AGENT_WRITE: AclRule = { requires: ['AgentWrite'], tokenErrors: 'plain' };
/** Requires a management token. */
export const MANAGEMENT: AclRule = { requires: ['Mgmt'], tokenErrors: 'plain' };
/** Requires permission to read or change client nodes. */
export const NODE_READ: AclRule = { requires: ['NodeRead'], tokenErrors: 'plain' };
export const NODE_WRITE: AclRule = { requires: ['NodeWrite'], tokenErrors: 'plain' };
export const OPERATOR_READ: AclRule = { requires: ['OperatorRead'], tokenErrors: 'plain' };
export const OPERATOR_WRITE: AclRule = { requires: ['OperatorWrite'], tokenErrors: 'plain' };
/** Accepts every valid credential; the handler must check permissions. @param later - see {@link AclRule} */
export const checkedByHandler = (later: string): AclRule => ({ requires: [], later, tokenErrors: 'plain' });

/** The namespace of a request; `*` stands for all that the caller may read. */
export const namespaceOf = (query: Query): string => query.get('namespace') || DEFAULT_NAMESPACE;

/** Requires one of these capabilities in the request's namespace. */
export function inNamespace(...operations: readonly string[]): AclRule {
  const label = `NsOpAnyOf(namespace, ${operations.join(', ')})`;
  return { requires: [{ label, of: ({ query }) => anyOf(namespaceOf(query), operations) }], tokenErrors: 'plain' };
}

export const anyOf = (namespace: string, operations: readonly string[]): AclCheck => ({
  check: 'NsOpAnyOf',
  namespace,
  operations,
});

/** Returns the rule without the checks that only the target agent can run. */
export function withoutTargetChecks(rule: AclRule): AclRule {
  const { requires, askedWhereAnswered } = rule;
  if (askedWhereAnswered === undefined) return rule;
  return { ...rule, requires: requires.filter((requirement) => !askedWhereAnswered.includes(requirement)) };
}
