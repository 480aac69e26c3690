/** Go switches to scientific notation at this exponent, unless a precision is given. */
const PLAIN_BELOW = 6;

/** Formats a float as Go's `%v` does: the shortest digits, with an exponent for large and small numbers. */
export const formatFloat = (value: number): string => formatGeneral(value, undefined);

/** Go's `%g`. @param precision - number of significant digits; `undefined` for as many as needed */
export function formatGeneral(value: number, precision: number | undefined): string {
  if (!Number.isFinite(value)) return formatSpecial(value);
  if (Object.is(value, -0)) return '-0';
  const places = precision === undefined ? undefined : Math.min(Math.max(precision, 1), 100);
  const text = places === undefined ? value.toExponential() : toExponential(value, places - 1);
  const [digits = '', exponentText = '0'] = text.split('e');
  const exponent = Number(exponentText);
  const significant = digits.includes('.') ? digits.replace(/\.?(?<!0)0+$/, '') : digits;
  const isPlain = exponent >= -4 && exponent < (places ?? PLAIN_BELOW);
  return isPlain ? plainDigits(significant, exponent) : `${significant}e${signedExponent(exponent)}`;
}

/** Go's `%e`. */
export function formatExponent(value: number, precision = 6): string {
  if (!Number.isFinite(value)) return formatSpecial(value);
  const [digits = '', exponent = '0'] = toExponential(value, Math.min(precision, 100)).split('e');
  return `${digits}e${signedExponent(Number(exponent))}`;
}

/** Go's `%f`. Rounds half to even, whereas JavaScript rounds half up. */
export function formatFixed(value: number, precision = 6): string {
  if (!Number.isFinite(value)) return formatSpecial(value);
  if (Math.abs(value) >= 1e21)
    return precision === 0 ? `${BigInt(value)}` : `${BigInt(value)}.${'0'.repeat(precision)}`;
  const places = Math.min(precision, 100);
  const rounded = value.toFixed(places);
  const [whole = '', rest = ''] = value.toFixed(Math.min(places + 60, 100)).split('.');
  const isHalf = /^50*$/.test(rest.slice(places));
  if (!isHalf || Number(rounded.at(-1)) % 2 === 0) return rounded;
  return places === 0 ? whole : `${whole}.${rest.slice(0, places)}`;
}

/** Rounds half to even. */
function toExponential(value: number, places: number): string {
  const [digits = '', exponent] = value.toExponential(100).split('e');
  const end = digits.indexOf('.') + 1 + places;
  const kept = digits.slice(0, places === 0 ? end - 1 : end);
  return /^50*$/.test(digits.slice(end)) && Number(kept.at(-1)) % 2 === 0
    ? `${kept}e${exponent}`
    : value.toExponential(places);
}

function formatSpecial(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}

const signedExponent = (exponent: number): string =>
  `${exponent < 0 ? '-' : '+'}${`${Math.abs(exponent)}`.padStart(2, '0')}`;

/** Writes digits such as `-1.25` times ten to the given power without an exponent. */
function plainDigits(scientific: string, exponent: number): string {
  const sign = scientific.startsWith('-') ? '-' : '';
  const digits = scientific.replace(/[-.]/g, '');
  if (exponent < 0) return `${sign}0.${'0'.repeat(-exponent - 1)}${digits}`;
  const whole = digits.slice(0, exponent + 1).padEnd(exponent + 1, '0');
  const rest = digits.slice(exponent + 1);
  return rest === '' ? `${sign}${whole}` : `${sign}${whole}.${rest}`;
}
