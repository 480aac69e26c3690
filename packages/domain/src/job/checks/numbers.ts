import { goQuote } from '@steppe/values';

const MAX_UINT64 = (1n << 64n) - 1n;

/** Why a string is not an unsigned 64-bit integer, in Go's wording; `undefined` if it is one. */
export function unsignedProblem(
  text: string,
  { isOctal = false }: { readonly isOctal?: boolean } = {},
): string | undefined {
  const digits = isOctal ? /^[0-7]+$/ : /^\d+$/;
  const reason = digits.test(text) ? rangeProblem(text, isOctal) : 'invalid syntax';
  return reason === undefined ? undefined : `strconv.ParseUint: parsing ${goQuote(text)}: ${reason}`;
}

function rangeProblem(digits: string, isOctal: boolean): string | undefined {
  const significant = digits.replace(/^0+(?=\d)/, '');
  // Longer numbers need not be parsed.
  const isInRange = significant.length <= 22 && BigInt(isOctal ? `0o${significant}` : significant) <= MAX_UINT64;
  return isInRange ? undefined : 'value out of range';
}
