import type { BigFloat } from './big-float.js';
import { divideRounded, formatNumber, placePoint } from './format-number.js';

/** Formats a non-negative number with a fixed number of decimals: `1.50`. */
export const fixedNotation = (value: BigFloat, decimals: number): string =>
  placePoint(scaled(value, decimals), decimals);

/** Formats a number with one digit before the decimal point and `decimals` after it, or as many as needed: `1.5e+03`. */
export function scientificNotation(value: BigFloat, decimals?: number): string {
  const { digits, exponent } = significantDigits(value, decimals === undefined ? undefined : decimals + 1);
  return scientific(digits, exponent);
}

/**
 * Uses scientific notation for very small numbers, and for those with more than `precision` digits before the decimal
 * point. Omits trailing zeros.
 */
export function generalNotation(value: BigFloat, precision?: number): string {
  const found = significantDigits(value, precision === undefined ? undefined : Math.max(precision, 1));
  const digits = found.digits.replace(/(?<!0)0+$/, '') || '0';
  const { exponent } = found;
  if (exponent < -4 || exponent >= (precision ?? 6)) return scientific(digits, exponent);
  return placePoint(BigInt(digits), digits.length - 1 - exponent);
}

function scientific(digits: string, exponent: number): string {
  const fraction = digits.length === 1 ? '' : `.${digits.slice(1)}`;
  return `${digits.charAt(0)}${fraction}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** The value is `digits`, with a decimal point after the first one, times 10^exponent. */
function significantDigits(value: BigFloat, count?: number): { digits: string; exponent: number } {
  const printed = formatNumber(value);
  const [whole = ''] = printed.split('.');
  const all = printed.replace('.', '');
  const start = all.search(/[1-9]/);
  if (start === -1) return { digits: '0'.repeat(count ?? 1), exponent: 0 };
  const exponent = whole.length - 1 - start;
  if (count === undefined) return { digits: all.slice(start).replace(/(?<!0)0+$/, ''), exponent };
  const digits = scaled(value, count - 1 - exponent).toString();
  // Rounding up can add a digit.
  return digits.length > count ? { digits: digits.slice(0, count), exponent: exponent + 1 } : { digits, exponent };
}

/** `value × 10^decimals`, rounded half to even. */
function scaled(value: BigFloat, decimals: number): bigint {
  const [mantissa, exponent] = value.small === undefined ? [value.mantissa, value.exponent] : [BigInt(value.small), 0];
  return divideRounded(
    mantissa * 2n ** BigInt(Math.max(exponent, 0)) * 10n ** BigInt(Math.max(decimals, 0)),
    2n ** BigInt(Math.max(-exponent, 0)) * 10n ** BigInt(Math.max(-decimals, 0)),
  );
}
