import { basedInteger, isInt64 } from '../values/based-integer.js';

/** Types of plain scalars in YAML 1.1. */
export type YamlScalar = null | boolean | number | bigint | string;

const NULLS = /^(?:~|null|Null|NULL|)$/;
const TRUES = /^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/;
const FALSES = /^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const NOT_FINITE = /^([-+]?)\.(?:(inf|Inf|INF)|nan|NaN|NAN)$/;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const MOMENT =
  /^(\d{4})-(\d\d?)-(\d\d?)(?:[Tt](\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?(?:Z|[-+](\d\d):(\d\d))| (\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?)?$/;
const SEXAGESIMAL = /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;

/** Resolves a plain scalar. Dates stay strings. */
export function yamlScalar(source: string): YamlScalar {
  if (NULLS.test(source)) return null;
  if (TRUES.test(source)) return true;
  if (FALSES.test(source)) return false;
  const special = NOT_FINITE.exec(source);
  if (special !== null) {
    if (special[2] === undefined) return special[1] === '' ? Number.NaN : source;
    return special[1] === '-' ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  }
  if (!/^[-+.\d]/.test(source)) return source;
  const plain = source.startsWith('.') ? source : source.replaceAll('_', '');
  return integer(source) ?? (FLOAT.test(plain) ? finite(Number(plain)) : undefined) ?? source;
}

function integer(source: string): bigint | undefined {
  const value = basedInteger(source);
  // Unsigned integers can be larger.
  const isInRange =
    value !== undefined && (isInt64(value) || (value === BigInt.asUintN(64, value) && /^\d/.test(source)));
  return isInRange ? value : undefined;
}

const finite = (value: number): number | undefined => (Number.isFinite(value) ? value : undefined);

/** Whether this or another parser would read the plain scalar as something other than a string. */
export const needsQuotes = (text: string): boolean =>
  typeof yamlScalar(text) !== 'string' || isMoment(text) || SEXAGESIMAL.test(text);

function isMoment(text: string): boolean {
  const match = MOMENT.exec(text);
  if (match === null) return false;
  const [year = 0, month = 0, day = 0, ...clock] = match.slice(1).map(Number);
  const limits = [24, 60, 60, 25, 60, 24, 60, 60];
  if (clock.some((part, n) => part >= (limits[n] ?? 0))) return false;
  // `Date` would convert 30 February to 2 March.
  return new Date(Date.UTC(2000 + (year % 400), month - 1, day)).getUTCMonth() === month - 1 && day > 0;
}
