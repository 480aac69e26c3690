import type { Position } from '@steppe/hcl/browser/internal';

/** A policy with its name and text. */
export interface NamedPolicy {
  readonly name: string;
  readonly rules: string;
}

/** A rule and its position. */
export interface RuleReference {
  readonly policy: string;
  readonly line: number;
  readonly column: number;
  /** The start of the rule in the text: `namespace "prod-*"`. */
  readonly block: string;
}

/** Explains the result of a check. */
export interface Explanation {
  readonly allowed: boolean;
  /** The result in one sentence. */
  readonly reason: string;
  /** The rules that decided; empty if no rule applies to the check. */
  readonly decidedBy: readonly RuleReference[];
  /** The missing capability or level; `undefined` if the check is allowed or no policy can allow it. */
  readonly missing: string | undefined;
  /** The smallest policy that would allow the check if it were added; `undefined` if there is none. */
  readonly grant: string | undefined;
  /** Rules that would no longer apply to the checked name, because {@link grant} matches it more closely. */
  readonly hides: readonly RuleReference[];
  /** Rules that must be removed first, because no added rule can override them. */
  readonly obstacles: readonly RuleReference[];
}

/** The parts of a rule that an explanation cites. */
export interface CitedRule {
  readonly policy: string;
  readonly at: Position;
  readonly block: string;
  readonly capabilities: readonly string[];
}

/** The rules that apply to a check, and the rules that would allow it. */
export interface Matter {
  readonly rules: readonly CitedRule[];
  readonly missing: string | undefined;
  readonly grants: readonly string[];
  /** The subset of the rules that blocks any grant. */
  readonly obstacles: readonly CitedRule[];
  /** The reason, if something other than a rule decided. */
  readonly because?: string;
}

/**
 * The matter of a check that the rules of one label decide.
 * @param operation - `undefined` checks for any right at all
 */
export function labelMatter(
  rules: readonly CitedRule[],
  { operation, missing, grants }: Pick<Matter, 'missing' | 'grants'> & { readonly operation: string | undefined },
  isAllowed: boolean,
): Matter {
  if (isAllowed) {
    const granting = rules.filter(({ capabilities }) =>
      operation === undefined ? capabilities.length > 0 : capabilities.includes(operation),
    );
    return { rules: granting, missing: undefined, grants, obstacles: [] };
  }
  const denying = rules.filter(({ capabilities }) => capabilities.includes('deny'));
  return { rules: denying.length > 0 ? denying : rules, missing, grants, obstacles: denying };
}

export function explanationOf(
  matter: Matter,
  isAllowed: boolean,
  grant: string | undefined,
  hides: readonly CitedRule[],
): Explanation {
  return {
    allowed: isAllowed,
    reason: sentence(matter, isAllowed),
    decidedBy: matter.rules.map(reference),
    missing: isAllowed ? undefined : matter.missing,
    grant,
    hides: hides.map(reference),
    obstacles: isAllowed ? [] : matter.obstacles.map(reference),
  };
}

const reference = ({ policy, at, block }: CitedRule): RuleReference => ({ policy, ...at, block });

function sentence({ rules, missing, obstacles, because }: Matter, isAllowed: boolean): string {
  if (because !== undefined) return `${isAllowed ? 'allowed' : 'denied'}: ${because}`;
  const names = (found: readonly CitedRule[]): string =>
    found.map(({ block, policy, at }) => `${block} (policy ${JSON.stringify(policy)}, line ${at.line})`).join(', ');
  if (isAllowed) return `allowed by ${names(rules)}`;
  if (obstacles.length > 0) return `denied by ${names(obstacles)}`;
  if (rules.length === 0) return 'denied: no rule matches';
  return `denied: ${names(rules)} does not grant ${missing ?? 'this'}`;
}
