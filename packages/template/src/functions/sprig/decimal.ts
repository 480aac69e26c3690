/** A decimal number: `digits` times ten to the power of `-places`. */
interface Decimal {
  readonly digits: bigint;
  readonly places: number;
}

/** Decimal places of a quotient. */
const PRECISION = 16;

function decimalFrom(value: number): Decimal {
  const [mantissa = '0', exponent = '0'] = value.toExponential().split('e');
  const [whole = '', fraction = ''] = mantissa.split('.');
  return withPlaces({ digits: BigInt(whole + fraction), places: fraction.length - Number(exponent) }, 0);
}

/** Uses at least the given number of places. */
const withPlaces = ({ digits, places }: Decimal, least: number): Decimal =>
  places >= least ? { digits, places } : { digits: digits * 10n ** BigInt(least - places), places: least };

function aligned(a: Decimal, b: Decimal): readonly [bigint, bigint, number] {
  const places = Math.max(a.places, b.places);
  return [withPlaces(a, places).digits, withPlaces(b, places).digits, places];
}

export type DecimalOperation = 'add' | 'subtract' | 'multiply' | 'divide';

function calculate(operation: DecimalOperation, a: Decimal, b: Decimal): Decimal {
  if (operation === 'multiply') return { digits: a.digits * b.digits, places: a.places + b.places };
  const [left, right, places] = aligned(a, b);
  if (operation === 'add') return { digits: left + right, places };
  if (operation === 'subtract') return { digits: left - right, places };
  if (right === 0n) throw new Error('decimal division by 0');
  // Rounds half away from zero.
  const twice = (2n * left * 10n ** BigInt(PRECISION)) / right;
  return { digits: (twice + (twice < 0n ? -1n : 1n)) / 2n, places: PRECISION };
}

/** Decimal arithmetic, in which 0.1 + 0.2 is 0.3. @throws an `Error` on division by zero */
export function decimalResult(operation: DecimalOperation, first: number, others: readonly number[]): number {
  const all = [first, ...others];
  if (!all.every(Number.isFinite)) throw new Error('Cannot create a Decimal from a number that is not finite');
  const { digits, places } = others.reduce<Decimal>(
    (result, value) => calculate(operation, result, decimalFrom(value)),
    decimalFrom(first),
  );
  return Number(`${digits}e${-places}`);
}
