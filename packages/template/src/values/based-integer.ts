const INTEGER = /^([-+]?)(?:(0[xX][\da-fA-F]+|0[oO][0-7]+|0[bB][01]+)|0([0-7]+)|(0|[1-9]\d*))$/;
/** More digits than 64 bits have in any notation. */
const MAX_DIGITS = 70;

/** Parses a Go integer literal: `12`, `-0x1F`, `0o17`, `017`, `0b101`, `1_000`. */
export function basedInteger(text: string): bigint | undefined {
  const match = INTEGER.exec(text.replaceAll('_', ''));
  if (match === null || text.length > MAX_DIGITS) return undefined;
  const [, sign, based, octal, decimal] = match;
  const size = BigInt(based ?? (octal === undefined ? (decimal ?? 0) : `0o${octal}`));
  return sign === '-' ? -size : size;
}

/** Whether a value fits into an `int64`. */
export const isInt64 = (value: bigint): boolean => value === BigInt.asIntN(64, value);
