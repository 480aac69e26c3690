/** Created on first use, because it takes 1 MB of memory. */
let plainNumber: Intl.NumberFormat | undefined;

/** Prints all significant digits and no exponent. */
function numberText(value: number): string {
  plainNumber ??= new Intl.NumberFormat('en-US', { useGrouping: false, maximumSignificantDigits: 21 });
  return plainNumber.format(value);
}

/** Converts a string, number or boolean to a string as the job language does; `undefined` for anything else. */
export function settingText(value: unknown): string | undefined {
  switch (typeof value) {
    case 'string':
      return value;
    case 'number':
      return numberText(value);
    case 'bigint':
    case 'boolean':
      return `${value}`;
    default:
      return undefined;
  }
}
