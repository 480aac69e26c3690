import { policyInvalid } from '../errors.js';
import type { AclResource } from '../language/resource.js';
import { blockOf, isDeny, type ResourceRule } from '../language/resource-rules.js';
import { Glob } from './glob.js';
import { RadixTree } from './radix-tree.js';
import { excepts, labelsOf } from './resource-table.js';

interface Pattern {
  readonly rule: ResourceRule;
  readonly glob: Glob;
}

type Groups = [Pattern[], Pattern[]];
type Conflict = readonly [deny: ResourceRule, grant: ResourceRule];

/** Only the overlaps that an exception resolves are examined pair by pair, and at most this many. */
const MAX_EXCEPTED_OVERLAPS = 1_000_000;
const CHOICE =
  "the option grants: 'additive', with which every deny wins, or 'most-specific', with which the more specific label does";

/**
 * Refuses rules in which a grant has a more specific label than a deny, for names to which both apply.
 * @throws ACL_POLICY_INVALID
 */
export function refuseOverriddenDenies(resource: AclResource, rules: readonly ResourceRule[]): void {
  const denies = rules.filter(isDeny);
  if (!denies.some(({ name }) => Glob.isGlob(name))) return;
  let overlaps = 0;
  const isExcepted: typeof excepts = (rule, name) => {
    if (!excepts(rule, name)) return false;
    overlaps += 1;
    if (overlaps <= MAX_EXCEPTED_OVERLAPS) return true;
    throw policyInvalid(
      `the rules for ${resource.name} have too many overlapping except_names to check that each deny denies. Choose ${CHOICE}`,
    );
  };
  const spared = new Set(denies.flatMap((rule) => rule.spared ?? []));
  // The same denies apply to all capabilities that none of them spares.
  for (const capabilities of [
    resource.capabilities.filter((each) => !spared.has(each)),
    ...Array.from(spared, (each) => [each]),
  ]) {
    const isConcerned = (words: readonly string[] = []): boolean => words.some((word) => capabilities.includes(word));
    const active = denies.filter((rule) => !isConcerned(rule.spared));
    const closed = new Set(active.filter(({ exceptNames }) => exceptNames === undefined).map(({ name }) => name));
    const grants = rules.filter((rule) => !isDeny(rule) && isConcerned(rule.capabilities) && !closed.has(rule.name));
    const conflict = findByName(active, grants, isExcepted) ?? findByPattern(active, grants, isExcepted);
    if (conflict !== undefined) throw conflictError(resource, conflict);
  }
}

function findByName(
  denies: readonly ResourceRule[],
  grants: readonly ResourceRule[],
  isExcepted: typeof excepts,
): Conflict | undefined {
  const table = labelsOf(denies, isExcepted);
  for (const grant of grants) {
    const label = Glob.isGlob(grant.name) ? undefined : table.selectGlob(grant.name)?.label;
    const deny = label && denies.find((rule) => rule.name === label && !excepts(rule, grant.name));
    if (deny) return [deny, grant];
  }
  return undefined;
}

function findByPattern(
  denies: readonly ResourceRule[],
  grants: readonly ResourceRule[],
  isExcepted: typeof excepts,
): Conflict | undefined {
  // With the weakest denies and the strongest grants first, only the beginning of each group can conflict.
  for (const byPrefix of compatible([ranked(denies).toReversed(), ranked(grants)], 'prefix')) {
    for (const [denying, granting] of compatible(byPrefix, 'suffix')) {
      for (const { rule: deny, glob } of denying) {
        for (const { rule: grant, glob: other } of granting) {
          if (Glob.compare(other, glob) >= 0) break;
          if (!isExcepted(deny, grant.name) && !isExcepted(grant, deny.name)) return [deny, grant];
        }
      }
    }
  }
  return undefined;
}

const ranked = (rules: readonly ResourceRule[]): Pattern[] =>
  rules
    .filter(({ name }) => Glob.isGlob(name))
    .map((rule) => ({ rule, glob: new Glob(rule.name) }))
    .sort((a, b) => Glob.compare(a.glob, b.glob));

/**
 * Groups two lists so that two patterns meet exactly if one's prefix, or suffix, continues the other's. Patterns that meet at both
 * ends overlap. The length of a pattern bounds the number of its groups, so no pairs need to be listed.
 */
function compatible([left, right]: Groups, end: 'prefix' | 'suffix'): Groups[] {
  return [...continued(left, right, end), ...continued(right, left, end).map(([a, b]): Groups => [b, a])];
}

function continued(shorter: readonly Pattern[], longer: readonly Pattern[], end: 'prefix' | 'suffix'): Groups[] {
  const isBackward = end === 'suffix';
  const tree = new RadixTree<Groups>({ isBackward });
  for (const pattern of shorter) tree.at(pattern.glob[end], () => [[], []])[0].push(pattern);
  const met: Groups[] = [];
  for (const pattern of longer) {
    const text = pattern.glob[end];
    const found: Groups[] = [];
    tree.collect(text, isBackward ? text.length - 1 : 0, text.length, found);
    for (const groups of found) {
      if (groups[1].push(pattern) === 1) met.push(groups);
    }
  }
  return met;
}

function conflictError({ name }: AclResource, [deny, grant]: Conflict): Error {
  const cite = (rule: ResourceRule): string =>
    `${blockOf(name, rule.name)} (policy ${JSON.stringify(rule.source)}, line ${rule.at.line})`;
  const remedy =
    deny.problem === undefined
      ? `Add ${JSON.stringify(grant.name)} to the except_names of the deny if it is meant as an exception`
      : `The first rule denies because it is invalid: ${deny.problem.text}. Correct it`;
  return policyInvalid(
    `${cite(deny)} would not deny what the more specific ${cite(grant)} grants. ${remedy}, or choose ${CHOICE}`,
    deny.at,
  );
}
