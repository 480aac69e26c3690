import { goQuote, patternOrProblem } from '@steppe/values';
import { parseVersionRange } from '@steppe/values/internal';
import type { Affinity, Constraint, Spread } from '../constraint.js';
import { unsignedProblem } from './numbers.js';
import { partProblems, repeatedNames } from './problem-text.js';

interface Placement {
  readonly constraints: readonly Constraint[];
  readonly affinities: readonly Affinity[];
  readonly spreads: readonly Spread[];
}

/** Problems with the constraints, affinities and spreads of a job or a group. */
export const placementProblems = ({ constraints, affinities, spreads }: Placement, type: string): readonly string[] => [
  ...constraintProblems(constraints),
  ...affinityProblems(affinities, type),
  ...(type === 'system' && spreads.length > 0
    ? ['System jobs may not have a spread block']
    : spreads.flatMap((spread, index) =>
        partProblems(`Spread ${index + 1} validation failed: `, spreadProblems(spread)),
      )),
];

/** Messages that differ between constraints and affinities. */
interface Wording {
  readonly kind: string;
  readonly unknown: string;
  readonly set: string;
  readonly noAttribute: string;
}

const OF_CONSTRAINTS: Wording = {
  kind: 'constraint',
  unknown: 'Unknown constraint type',
  set: 'Set contains constraint requires an RTarget',
  noAttribute: 'no attribute provided but is required by operator',
};
const OF_AFFINITIES: Wording = {
  kind: 'affinity',
  unknown: 'Unknown affinity operator',
  set: 'Set contains operators require an RTarget',
  noAttribute: 'No LTarget provided but is required',
};

/** Operands that only constraints have: they concern other allocations, or only whether an attribute exists. */
const ONLY_OF_CONSTRAINTS: ReadonlySet<string> = new Set([
  'distinct_hosts',
  'distinct_property',
  'is_set',
  'is_not_set',
]);
const DISTINCT: ReadonlySet<string> = new Set(['distinct_hosts', 'distinct_property']);

const constraintProblems = (constraints: readonly Constraint[]): readonly string[] =>
  constraints.flatMap((constraint, index) =>
    partProblems(`Constraint ${index + 1} validation failed: `, [
      ...operandProblems(constraint, OF_CONSTRAINTS),
      ...attributeProblems(constraint),
    ]),
  );

/** Problems with the constraints of a task, which cannot refer to other allocations. */
export const taskConstraintProblems = (constraints: readonly Constraint[]): readonly string[] => [
  ...constraintProblems(constraints),
  ...constraints.flatMap(({ operand }, index) =>
    DISTINCT.has(operand) ? [`Constraint ${index + 1} has disallowed Operand at task level: ${operand}`] : [],
  ),
];

export const affinityProblems = (affinities: readonly Affinity[], type: string): readonly string[] =>
  type === 'system' && affinities.length > 0
    ? ['System jobs may not have an affinity block']
    : affinities.flatMap((affinity, index) =>
        partProblems(`Affinity ${index + 1} validation failed: `, [
          ...(ONLY_OF_CONSTRAINTS.has(affinity.operand)
            ? [`${OF_AFFINITIES.unknown} ${goQuote(affinity.operand)}`]
            : operandProblems(affinity, OF_AFFINITIES)),
          ...(affinity.left === '' ? [OF_AFFINITIES.noAttribute] : []),
          ...weightProblems(affinity),
        ]),
      );

function weightProblems({ weight }: Affinity): readonly string[] {
  if (weight === 0) return ['Affinity weight cannot be zero'];
  return Math.abs(weight) > 100 ? ['Affinity weight must be within the range [-100,100]'] : [];
}

/** Problems with an operator and its value. */
export function operandProblems({ operand, right }: Constraint, wording: Wording = OF_CONSTRAINTS): readonly string[] {
  switch (operand) {
    case 'distinct_hosts':
      return [];
    case 'distinct_property':
      return right === '' ? [] : countProblems(right);
    case 'is_set':
    case 'is_not_set':
      return right === '' ? [] : [`Operator ${goQuote(operand)} does not support an RTarget`];
    case 'set_contains':
    case 'set_contains_all':
    case 'set_contains_any':
      return right === '' ? [wording.set] : [];
    case 'regexp': {
      const pattern = patternOrProblem(right);
      return typeof pattern === 'string' ? [`Regular expression failed to compile: ${pattern}`] : [];
    }
    case 'version':
    case 'semver': {
      const strict = operand === 'semver';
      if (parseVersionRange(right, { strict }) !== undefined) return [];
      return [
        `${strict ? 'Semver' : 'Version'} ${wording.kind} is invalid: ${strict ? 'Malformed' : 'malformed'} constraint: ${right}`,
      ];
    }
    case '=':
    case '==':
    case 'is':
    case '!=':
    case 'not':
    case '<':
    case '<=':
    case '>':
    case '>=':
      return right === '' ? [`Operator ${goQuote(operand)} requires an RTarget`] : [];
    default:
      return [`${wording.unknown} ${goQuote(operand)}`];
  }
}

function countProblems(count: string): readonly string[] {
  const problem = unsignedProblem(count);
  if (problem !== undefined) return [`Failed to convert RTarget ${goQuote(count)} to uint64: ${problem}`];
  return BigInt(count) === 0n ? ['Distinct Property must have an allowed count of 1 or greater: 0 < 1'] : [];
}

/** Node attributes that are complete references. All others start with one of {@link ATTRIBUTE_SETS}. */
const ATTRIBUTES: ReadonlySet<string> = new Set(
  ['unique.id', 'unique.name', 'datacenter', 'class', 'pool'].map((name) => `\${node.${name}}`),
);
const ATTRIBUTE_SETS = ['${attr.', '${meta.', '${device.'];

function attributeProblems({ operand, left }: Constraint): readonly string[] {
  if (operand === 'distinct_hosts') return [];
  if (left === '') return [OF_CONSTRAINTS.noAttribute];
  if (!left.startsWith('$')) return [];
  if (!left.startsWith('${')) return [`attribute ${goQuote(left)} is missing an opening brace`];
  if (!left.endsWith('}')) return [`attribute ${goQuote(left)} is missing a closing brace`];
  const isKnown = ATTRIBUTES.has(left) || ATTRIBUTE_SETS.some((start) => left.startsWith(start));
  return isKnown ? [] : [`unsupported attribute ${goQuote(left)}`];
}

function spreadProblems({ attribute, weight, targets }: Spread): readonly string[] {
  const sum = targets.reduce((total, { percent }) => total + percent, 0);
  return [
    ...(attribute === '' ? ['Missing spread attribute'] : []),
    ...(weight <= 0 || weight > 100 ? ['Spread block must have a positive weight from 0 to 100'] : []),
    ...repeatedNames(targets.map(({ value }) => value)).map(
      ({ name }) => `Spread target value ${goQuote(name)} already defined`,
    ),
    ...targets
      .filter(({ percent }) => percent < 0 || percent > 100)
      .map(({ value }) => `Spread target percentage for value ${goQuote(value)} must be between 0 and 100`),
    ...(sum > 100 ? [`Sum of spread target percentages must not be greater than 100%; got ${sum}%`] : []),
  ];
}
