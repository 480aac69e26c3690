import { OBJECT_NAME } from '@steppe/acl/internal';
import type { AuthMethod, BindingRule } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { mapClaims, type Claims, type MappedClaims } from './mapped-claims.js';
import { claimVariables, fillTemplate, templateProblem, tokenNameVariables, type Variables } from './name-template.js';
import { SelectorMatcher } from './selector.js';

/** What a rule did in a login. */
interface RuleDecision {
  readonly rule: BindingRule;
  /** The policy or role that it grants, which may not exist; empty for a management rule; undefined for nothing. */
  readonly name: string | undefined;
}

export interface Bindings {
  readonly claims: MappedClaims;
  readonly decisions: readonly RuleDecision[];
}

const MAX_TOKEN_NAME_BYTES = 256;
/** No name can be longer, so the rest of a claim need not be copied. */
const MAX_VALUE_LENGTH = 257;

/** Applies rules to verified claims. @throws ACL_BINDING_FAILED */
export function bindClaims(method: AuthMethod, rules: readonly BindingRule[], verified: Claims): Bindings {
  const claims = mapClaims(method.config, verified);
  const matcher = new SelectorMatcher(claims);
  const variables = claimVariables(claims);
  const nameOf = (rule: BindingRule): string | undefined => {
    if (!matcher.matches(rule.selector)) return undefined;
    return rule.bindType === 'management' ? '' : boundName(rule, variables);
  };
  return { claims, decisions: rules.map((rule) => ({ rule, name: nameOf(rule) })) };
}

/** `undefined` if a claim is absent or empty: `admin${value.suffix}` must not grant `admin`. */
function boundName({ bindType, bindName }: BindingRule, variables: Variables): string | undefined {
  const what = `${goQuote(bindType)} bind name for bind target`;
  const problem = templateProblem(bindName, variables);
  if (problem !== undefined) throw regionError('ACL_BINDING_FAILED', `cannot compute ${what}: ${problem}`);
  const values: string[] = [];
  const name = fillTemplate(bindName, (variable) => {
    const value = valueOf(variables, variable);
    values.push(value);
    // Only ASCII: some other letters, such as the Kelvin sign, have an ASCII letter as their lower case.
    return value.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());
  });
  if (values.includes('')) return undefined;
  if (!OBJECT_NAME.test(name)) throw regionError('ACL_BINDING_FAILED', `computed ${what} is invalid: ${goQuote(name)}`);
  return name;
}

/** The name of a login's token, without control characters and cut to the allowed length. @throws ACL_BINDING_FAILED */
export function tokenName(method: AuthMethod, claims: MappedClaims): string {
  const variables = tokenNameVariables(method, claims);
  const problem = templateProblem(method.tokenNameFormat, variables);
  if (problem !== undefined) throw regionError('ACL_BINDING_FAILED', `failed to generate ACL token name: ${problem}`);
  const filled = fillTemplate(method.tokenNameFormat, (variable) => valueOf(variables, variable));
  const printable = filled.replace(/[\p{Cc}\p{Bidi_Control}\p{Cs}]/gu, ' ');
  // Without a name, nobody could find the token of a user who lacks the claim.
  const name = printable.trim() === '' ? `${method.type}-${method.name}` : printable;
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(MAX_TOKEN_NAME_BYTES)).read);
}

const valueOf = (variables: Variables, name: string): string => (variables.get(name) ?? '').slice(0, MAX_VALUE_LENGTH);
