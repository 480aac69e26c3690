/** Reads a positive integer from the parsed options of a command. @throws RangeError */
export function integerOption<Values>(
  values: Values,
  name: keyof Values & string,
  fallback: number,
  max = 2 ** 31,
): number {
  const value = Number(values[name] ?? fallback);
  if (Number.isInteger(value) && value >= 1 && value <= max) return value;
  throw new RangeError(`--${name} must be an integer from 1 to ${max}, not "${String(values[name])}"`);
}
