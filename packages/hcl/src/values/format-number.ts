import { bitLength, negate, type BigFloat } from './big-float.js';

/** Formats a number with the fewest decimal digits that are parsed as the same number at its precision, without an exponent. */
export function formatNumber(value: BigFloat): string {
  if (value.small !== undefined) return String(value.small);
  const { mantissa, exponent, precision } = value;
  if (mantissa < 0n) return `-${formatNumber(negate(value))}`;
  const spare = precision - bitLength(mantissa);
  if (exponent >= 0 && exponent <= spare) return (mantissa << BigInt(exponent)).toString();

  // All values between the midpoints to both neighbours are parsed as this number, and the midpoints themselves if its
  // last bit is 0. Counted in quarters of that bit, because the neighbour below a power of two is only half as far
  // away.
  const middle = mantissa << BigInt(spare + 2);
  const unit = exponent - spare - 2;
  const includesEnds = spare > 0;
  const decimals = Math.ceil(-unit * Math.log10(2));
  const numerator = 2n ** BigInt(Math.max(unit, 0)) * 10n ** BigInt(Math.max(decimals, 0));
  const denominator = 2n ** BigInt(Math.max(-unit, 0)) * 10n ** BigInt(Math.max(-decimals, 0));
  const start = (middle - (mantissa === 1n ? 1n : 2n)) * numerator;
  const end = (middle + 2n) * numerator;
  const low = includesEnds ? (start + denominator - 1n) / denominator : start / denominator + 1n;
  const high = (includesEnds ? end : end - 1n) / denominator;

  const dropped = spareDigits(low.toString(), high.toString());
  const step = 10n ** BigInt(dropped);
  const nearest = divideRounded(middle * numerator, denominator * step);
  const [first, last] = [(low + step - 1n) / step, high / step];
  return placePoint(nearest < first ? first : nearest > last ? last : nearest, decimals - dropped);
}

/** Number of trailing digits that can be zero while the number stays between `low` and `high`. */
function spareDigits(low: string, high: string): number {
  const start = low.padStart(high.length, '0');
  let shared = 0;
  while (shared < high.length && start[shared] === high[shared]) shared += 1;
  return high.length - Math.min(shared + 1, start.replace(/(?<!0)0+$/, '').length);
}

/** The nearest integer to a positive quotient, rounded half to even. */
export function divideRounded(numerator: bigint, denominator: bigint): bigint {
  const below = numerator / denominator;
  const rest = 2n * (numerator % denominator);
  return rest > denominator || (rest === denominator && (below & 1n) === 1n) ? below + 1n : below;
}

/** `digits / 10^decimals` as text. */
export function placePoint(digits: bigint, decimals: number): string {
  if (decimals <= 0) return digits.toString() + '0'.repeat(digits === 0n ? 0 : -decimals);
  const text = digits.toString().padStart(decimals + 1, '0');
  return `${text.slice(0, -decimals)}.${text.slice(-decimals)}`;
}
