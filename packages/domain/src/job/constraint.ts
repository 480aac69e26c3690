import { integer, list, text, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among, labelled, named, ofBits } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** A condition that nodes must meet. */
export const CONSTRAINT_WIRE = wireSchema('Constraint', {
  /** Left side: a target such as `${attr.kernel.name}`, or a literal. */
  left: always(named('attribute', text('LTarget'))),
  right: always(named('value', text('RTarget'))),
  operand: always(named('operator', among(CHOICES.constraintOperand, text('Operand')))),
});
export type Constraint = WireOf<typeof CONSTRAINT_WIRE>;

/** A preference for nodes; with a negative weight, an anti-affinity. */
export const AFFINITY_WIRE = wireSchema('Affinity', {
  left: always(named('attribute', text('LTarget'))),
  right: always(named('value', text('RTarget'))),
  operand: always(named('operator', among(CHOICES.affinityOperand, text('Operand')))),
  /** -100 to 100, not 0. */
  weight: ofBits(8, integer('Weight', 50)),
});
export type Affinity = WireOf<typeof AFFINITY_WIRE>;

const SPREAD_TARGET_WIRE = wireSchema('SpreadTarget', {
  value: text('Value'),
  /** Share of the allocations that should run on nodes with this value. */
  percent: always(integer('Percent')),
});

/** Distributes allocations over the values of an attribute. */
export const SPREAD_WIRE = wireSchema('Spread', {
  attribute: always(text('Attribute')),
  /** 1 to 100. */
  weight: ofBits(8, integer('Weight', 50)),
  /** Without targets, the distribution is even. */
  targets: labelled('target', list('SpreadTarget', SPREAD_TARGET_WIRE), 'Value'),
});
export type Spread = WireOf<typeof SPREAD_WIRE>;
