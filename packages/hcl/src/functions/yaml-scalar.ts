import { fromInteger, parseNumber } from '../values/big-float.js';
import type { Value } from '../values/value.js';
import { FALSE, NULL, number, text, TRUE } from '../values/value.js';
import { FunctionError } from './hcl-function.js';

const NULLS = /^(?:~|null|Null|NULL|)$/;
const TRUES = /^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/;
const FALSES = /^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const BASED = /^([-+]?)0(?:(b)([01]+)|o?([0-7]+)|(x)([0-9a-fA-F]+))$/;
const DECIMAL = /^[-+]?\.?\d/;
const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const MOMENT = /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt]|[ \t]+)(\d\d?):(\d\d):(\d\d)(?:\.\d*)?[ \t]*(Z|[-+]\d\d:\d\d)?)?$/;

/** Value of an unquoted scalar in YAML 1.1. */
export function plainScalar(source: string): Value {
  if (NULLS.test(source)) return NULL;
  if (TRUES.test(source)) return TRUE;
  if (FALSES.test(source)) return FALSE;
  if (NOT_FINITE.test(source)) throw new FunctionError(`${source} is not a valid number`);
  return (
    (DECIMAL.test(source) ? (numberFrom(source.replaceAll('_', '')) ?? momentFrom(source)) : undefined) ?? text(source)
  );
}

function numberFrom(source: string): Value | undefined {
  const based = BASED.exec(source);
  if (based === null) {
    const parsed = parseNumber(source);
    return parsed && number(parsed);
  }
  const [, sign, binary, bits, octal, , hex] = based;
  const value = BigInt(binary === undefined ? (octal === undefined ? `0x${hex}` : `0o${octal}`) : `0b${bits}`);
  return number(fromInteger(sign === '-' ? -value : value, 512));
}

/** Converts dates with or without a time to RFC 3339 strings. */
function momentFrom(source: string): Value | undefined {
  const match = MOMENT.exec(source);
  if (match === null) return undefined;
  const [month, day, hour, minute, second] = match.slice(2, 7).map((part) => (part ?? '').padStart(2, '0'));
  const moment = `${match[1]}-${month}-${day}T${hour}:${minute}:${second}`;
  return Number.isNaN(Date.parse(`${moment}Z`)) ? undefined : text(`${moment}${match[7] ?? 'Z'}`);
}
