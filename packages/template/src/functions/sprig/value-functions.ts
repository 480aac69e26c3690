import { decodeBase64, formatGoDuration, parseGoDuration } from '@steppe/values';
import { parseJson } from '../../formats/json-parse.js';
import { jsonText } from '../../formats/json-text.js';
import { bytesFromText, textFromBytes } from '../../values/bytes.js';
import { goFunction, goVariadic, type GoFunctions } from '../../values/go-function.js';
import { GoInteger, GoList, GoMap, GoObject, typeName, type GoFunction, type GoValue } from '../../values/go-value.js';
import { JsonNumber } from '../../values/json-number.js';
import { isTrue } from '../../values/truth.js';
import { valueKey } from '../../values/value-key.js';
import { decimalInteger, integerFrom } from './casts.js';

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

const json = (style: Parameters<typeof jsonText>[1] = {}): GoFunction =>
  goFunction(['interface {}'], (value) => jsonText(value, style));
const [toJson, toPrettyJson, toRawJson] = [json(), json({ indent: 2 }), json({ isRaw: true })];

const kindOf = (value: GoValue): string => {
  if (value === undefined || value === null) return 'invalid';
  if (value instanceof GoList) return 'slice';
  if (value instanceof GoMap) return 'map';
  if (value instanceof JsonNumber) return 'string';
  if (value instanceof GoObject) return value.type.startsWith('*') ? 'ptr' : 'struct';
  return value instanceof GoInteger ? value.type : typeName(value);
};

/** Sprig returns its errors as the result. */
const decoded = (bytes: Uint8Array | undefined, base: 32 | 64): string =>
  bytes === undefined ? `illegal base${base} data` : textFromBytes(bytes);

const UNITS: readonly (readonly [string, bigint])[] = [
  ['y', 365n * 24n * 3600n],
  ['mo', 30n * 24n * 3600n],
  ['d', 24n * 3600n],
  ['h', 3600n],
  ['m', 60n],
  ['s', 1n],
];

function durationFrom(text: string): bigint {
  try {
    return parseGoDuration(text);
  } catch {
    return 0n;
  }
}

/** The largest unit of a duration: `2h10m5s` is `2h`. */
function roughDuration(nanoseconds: bigint): string {
  const size = nanoseconds < 0n ? -nanoseconds : nanoseconds;
  const unit = UNITS.find(([, seconds]) => size > seconds * 1_000_000_000n);
  return unit === undefined ? '0s' : `${size / (unit[1] * 1_000_000_000n)}${unit[0]}`;
}

/** Sprig's functions for values of any type, and for formats. */
export const SPRIG_VALUES: GoFunctions = {
  default: goVariadic(['interface {}'], 'interface {}', (otherwise, given) => (isTrue(given) ? given : otherwise)),
  empty: goFunction(['interface {}'], (value) => !isTrue(value)),
  coalesce: goVariadic([], 'interface {}', (...values) => values.find(isTrue) ?? null),
  all: goVariadic([], 'interface {}', (...values) => values.every(isTrue)),
  any: goVariadic([], 'interface {}', (...values) => values.some(isTrue)),
  ternary: goFunction(['interface {}', 'interface {}', 'bool'], (yes, no, isYes) => (isYes ? yes : no)),
  fail: goFunction(['string'], (message) => {
    throw new Error(message);
  }),
  deepEqual: goFunction(['interface {}', 'interface {}'], (a, b) => valueKey(a) === valueKey(b)),
  typeOf: goFunction(['interface {}'], typeName),
  typeIs: goFunction(['string', 'interface {}'], (type, value) => typeName(value) === type),
  typeIsLike: goFunction(['string', 'interface {}'], (type, value) => typeName(value).replace(/^\*/, '') === type),
  kindOf: goFunction(['interface {}'], kindOf),
  kindIs: goFunction(['string', 'interface {}'], (kind, value) => kindOf(value) === kind),
  fromJson: goFunction(['string'], (text) => {
    try {
      return parseJson(text);
    } catch {
      return null;
    }
  }),
  mustFromJson: goFunction(['string'], parseJson),
  toJson,
  mustToJson: toJson,
  toPrettyJson,
  mustToPrettyJson: toPrettyJson,
  toRawJson,
  mustToRawJson: toRawJson,
  b64enc: goFunction(['string'], (text) => bytesFromText(text).toString('base64')),
  b64dec: goFunction(['string'], (text) => decoded(decodeBase64(text), 64)),
  b32enc: goFunction(['string'], (text) => encodeBase32(bytesFromText(text))),
  b32dec: goFunction(['string'], (text) => decoded(decodeBase32(text), 32)),
  duration: goFunction(['interface {}'], (seconds) =>
    formatGoDuration(
      BigInt.asIntN(
        64,
        (typeof seconds === 'string' ? decimalInteger(seconds) : integerFrom(seconds)) * 1_000_000_000n,
      ),
    ),
  ),
  durationRound: goFunction(['interface {}'], (duration) =>
    roughDuration(typeof duration === 'string' ? durationFrom(duration) : integerFrom(duration)),
  ),
};

/** Encodes bytes in base32 with padding. */
function encodeBase32(bytes: Uint8Array): string {
  const digits: string[] = [];
  let [bits, count] = [0, 0];
  for (const byte of bytes) {
    bits = ((bits << 8) | byte) & 0xfff;
    count += 8;
    for (; count >= 5; count -= 5) digits.push(DIGITS.charAt((bits >> (count - 5)) & 31));
  }
  if (count > 0) digits.push(DIGITS.charAt((bits << (5 - count)) & 31));
  return digits.join('').padEnd(Math.ceil(bytes.length / 5) * 8, '=');
}

/** Decodes base32 with padding; `undefined` for any other string. */
function decodeBase32(text: string): Uint8Array | undefined {
  if (text.length % 8 !== 0 || !/^[A-Z2-7]*(?:={6}|={4}|={3}|=)?$/.test(text)) return undefined;
  const bytes: number[] = [];
  let [bits, count] = [0, 0];
  for (const digit of text.replace(/(?<!=)=+$/, '')) {
    bits = ((bits << 5) | DIGITS.indexOf(digit)) & 0xfff;
    count += 5;
    if (count >= 8) {
      count -= 8;
      bytes.push((bits >> count) & 255);
    }
  }
  return Uint8Array.from(bytes);
}
