// The constraints and affinities that jobs choose from, each with its meaning by the manual.
import type { Node } from '@steppe/domain';
import type { Constraint } from '@steppe/domain/internal';

interface Condition extends Pick<Constraint, 'left' | 'operand' | 'right'> {
  readonly holds: (node: Node) => boolean;
}

export const RACK = '${meta.rack}';
const LEVEL = '${meta.level}';
const VERSION = '${attr.app.version}';
const TAGS = '${meta.tags}';

/** A missing level is `NaN`, which no comparison matches. */
const levelOf = ({ meta }: Node): number => Number(meta['level']);
const on = (left: string, operand: string, right: string, holds: Condition['holds']): Condition => ({
  left,
  operand,
  right,
  holds,
});

/** Levels are 2, 9 and 10, whose order as strings differs. The version and the tags of a node follow from its level. */
const USUAL = {
  'in-r1': on(RACK, '=', 'r1', ({ meta }) => meta['rack'] === 'r1'),
  'in-r2': on(RACK, '=', 'r2', ({ meta }) => meta['rack'] === 'r2'),
  'in-r3': on(RACK, '=', 'r3', ({ meta }) => meta['rack'] === 'r3'),
  'before-r2': on(RACK, '<', 'r2', ({ meta }) => meta['rack'] === 'r1'),
  'from-r2': on(RACK, '>=', 'r2', ({ meta }) => meta['rack'] !== 'r1'),
  'up-to-r2': on(RACK, '<=', 'r2', ({ meta }) => meta['rack'] !== 'r3'),
  'not-9': on(LEVEL, '!=', '9', (node) => levelOf(node) !== 9),
  'below-9': on(LEVEL, '<', '9', (node) => levelOf(node) < 9),
  'up-to-9': on(LEVEL, '<=', '9', (node) => levelOf(node) <= 9),
  'above-9': on(LEVEL, '>', '9', (node) => levelOf(node) > 9),
  'from-9': on(LEVEL, '>=', '9', (node) => levelOf(node) >= 9),
  'below-9.5': on(LEVEL, '<', '9.5', (node) => levelOf(node) < 9.5),
  'one-digit': on(LEVEL, 'regexp', '^\\d$', (node) => levelOf(node) < 10),
  version: on(VERSION, 'version', '>= 1.9', (node) => levelOf(node) >= 9),
  semver: on(VERSION, 'semver', '< 1.10.0', (node) => levelOf(node) < 10),
  'all-tags': on(TAGS, 'set_contains', 'app,l9', (node) => levelOf(node) === 9),
  'any-tag': on(TAGS, 'set_contains_any', 'l2, l10', (node) => [2, 10].includes(levelOf(node))),
  'not-n1': on('${node.unique.name}', '!=', 'n1', ({ id }) => id !== 'n1'),
  'in-dc2': on('${node.datacenter}', '=', 'dc2', ({ datacenter }) => datacenter === 'dc2'),
  large: on('${node.class}', '=', 'large', ({ nodeClass }) => nodeClass === 'large'),
  'has-level': on(LEVEL, 'is_set', '', (node) => levelOf(node) > 0),
  'no-level': on(LEVEL, 'is_not_set', '', (node) => Number.isNaN(levelOf(node))),
} as const;

/** A number is compared with a text as a text, and an attribute may stand on the right. */
const RARE = {
  'rack-above-1': on(RACK, '>', '1', () => true),
  'level-before-x': on(LEVEL, '<', 'x', (node) => levelOf(node) > 0),
  'n2-only': on('n2', '=', '${node.unique.name}', ({ id }) => id === 'n2'),
} as const;

const CONDITIONS = { ...USUAL, ...RARE };

export const CONDITION_NAMES = Object.keys(USUAL) as (keyof typeof USUAL)[];
export const RARE_CONDITION_NAMES = Object.keys(RARE) as (keyof typeof RARE)[];
export const AFFINITY_NAMES = CONDITION_NAMES.filter((name) => !CONDITIONS[name].operand.startsWith('is_'));

const ALL = Object.values(CONDITIONS);

/** Constraints that keep allocations apart hold on every node. */
export const meets = (node: Node, { left, operand, right }: Omit<Condition, 'holds'>): boolean =>
  ALL.find((each) => each.operand === operand && each.left === left && each.right === right)?.holds(node) ?? true;

export function wireOf(name: keyof typeof CONDITIONS): object {
  const { left, operand, right } = CONDITIONS[name];
  return { LTarget: left, Operand: operand, RTarget: right };
}
