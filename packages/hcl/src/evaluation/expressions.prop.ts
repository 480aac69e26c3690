import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { evaluateText } from '../testing/evaluate-text.js';

/** An expression with its expected value. */
interface Sample<T> {
  readonly text: string;
  readonly value: T;
}

const calculations: Readonly<Record<string, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
};
const comparisons: Readonly<Record<string, (a: number, b: number) => boolean>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '==': (a, b) => a === b,
  '!=': (a, b) => a !== b,
};

const join = <T, R>(
  operators: Readonly<Record<string, (a: T, b: T) => R>>,
  operand: fc.Arbitrary<Sample<T>>,
): fc.Arbitrary<Sample<R>> =>
  fc.tuple(operand, fc.constantFrom(...Object.keys(operators)), operand).map(([a, operator, b]) => ({
    text: `(${a.text}) ${operator} (${b.text})`,
    value: (operators[operator] as (a: T, b: T) => R)(a.value, b.value),
  }));

const choice = <T>(
  condition: fc.Arbitrary<Sample<boolean>>,
  branch: fc.Arbitrary<Sample<T>>,
): fc.Arbitrary<Sample<T>> =>
  fc.tuple(condition, branch, branch).map(([test_, a, b]) => ({
    text: `(${test_.text}) ? (${a.text}) : (${b.text})`,
    value: test_.value ? a.value : b.value,
  }));

const { number, bool, text } = fc.letrec<{ number: Sample<number>; bool: Sample<boolean>; text: Sample<string> }>(
  (tie) => ({
    number: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.nat(99).map((value) => ({ text: `${value}`, value })),
      join(calculations, tie('number')),
      tie('number').map(({ text: inner, value }) => ({ text: `-(${inner})`, value: 0 - value })),
      choice(tie('bool'), tie('number')),
      fc.array(tie('number'), { minLength: 1, maxLength: 4 }).chain((items) =>
        fc.nat(items.length - 1).map((index) => ({
          text: `[${items.map((item) => item.text).join(', ')}][${index}]`,
          value: (items[index] as Sample<number>).value,
        })),
      ),
      fc.array(tie('number'), { maxLength: 4 }).map((items) => ({
        text: `max(0, [for n in [${items.map((item) => item.text).join(', ')}] : n * 2 if n > 3]...)`,
        value: Math.max(
          0,
          ...items
            .map(({ value }) => value)
            .filter((value) => value > 3)
            .map((value) => value * 2),
        ),
      })),
    ),
    bool: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.boolean().map((value) => ({ text: `${value}`, value })),
      join(comparisons, tie('number')),
      join<boolean, boolean>({ '&&': (a, b) => a && b, '||': (a, b) => a || b }, tie('bool')),
      tie('bool').map(({ text: inner, value }) => ({ text: `!(${inner})`, value: !value })),
      choice(tie('bool'), tie('bool')),
    ),
    text: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.string({ unit: fc.constantFrom('a', 'ü', ' ', '$', '%') }).map((value) => ({ text: `"${value}"`, value })),
      fc.tuple(tie('text'), tie('number'), tie('bool')).map(([a, b, c]) => ({
        text: `"<\${${a.text}}\${${b.text}}%{ if ${c.text} }yes%{ else }no%{ endif }>"`,
        value: `<${a.value}${b.value}${c.value ? 'yes' : 'no'}>`,
      })),
      choice(tie('bool'), tie('text')),
    ),
  }),
);

test('evaluates expressions to the same value as a simple calculation', () => {
  fc.assert(
    fc.property(fc.oneof(number, bool, text), ({ text: source, value }) => {
      expect(evaluateText(source)).toBe(typeof value === 'number' ? value + 0 : value);
    }),
    { numRuns: 2_000 },
  );
});

/** A calculation, printed with as few parentheses as possible. */
interface Calculation extends Sample<number> {
  /** Precedence of its outermost operator. */
  readonly binding: number;
}
const BINDING = { '+': 1, '-': 1, '*': 2 } as const;

const { calculation } = fc.letrec<{ calculation: Calculation }>((tie) => ({
  calculation: fc.oneof(
    { depthSize: 'medium', withCrossShrink: true },
    fc.nat(9).map((value) => ({ text: `${value}`, value, binding: 3 })),
    fc.tuple(tie('calculation'), fc.constantFrom('+', '-', '*'), tie('calculation')).map(([a, operator, b]) => {
      const binding = BINDING[operator];
      const left = a.binding < binding ? `(${a.text})` : a.text;
      const right = b.binding <= binding ? `(${b.text})` : b.text;
      const value = (calculations[operator] as (x: number, y: number) => number)(a.value, b.value);
      return { text: `${left} ${operator} ${right}`, value, binding };
    }),
  ),
}));

test('applies the precedence of operators, and groups to the left', () => {
  fc.assert(
    fc.property(calculation, ({ text: source, value }) => {
      expect(evaluateText(source)).toBe(value + 0);
    }),
    { numRuns: 1_000 },
  );
});
