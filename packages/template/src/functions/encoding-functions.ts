import { decodeBase64 } from '@steppe/values';
import { createHash, createHmac } from 'node:crypto';
import { parseJson } from '../formats/json-parse.js';
import { jsonText } from '../formats/json-text.js';
import { tomlText } from '../formats/toml-text.js';
import { yamlText } from '../formats/yaml-text.js';
import { parseYaml } from '../formats/yaml-value.js';
import { bytesFromText, textFromBytes } from '../values/bytes.js';
import { goFunction, type GoFunctions } from '../values/go-function.js';
import { anyMap, GoMap, GoObject, type GoFunction, type GoValue } from '../values/go-value.js';

const hash = (algorithm: 'md5' | 'sha256'): GoFunction =>
  goFunction(['string'], (text) => createHash(algorithm).update(bytesFromText(text)).digest('hex'));

function decoded(text: string): string {
  const bytes = decodeBase64(text);
  if (bytes === undefined) throw new Error('illegal base64 data');
  return textFromBytes(bytes);
}

const json = (style: Parameters<typeof jsonText>[1] = {}): GoFunction =>
  goFunction(['interface {}'], (value) => jsonText(value, style));

function toToml(value: GoValue): string {
  if (value === null || value === undefined) return '';
  if (value instanceof GoMap || value instanceof GoObject) return tomlText(value);
  throw new Error('toml: top-level values must be maps');
}

/** Functions that encode and decode data formats. */
export const ENCODING_FUNCTIONS: GoFunctions = {
  parseJSON: goFunction(['string'], (text) => (text === '' ? anyMap([]) : parseJson(text))),
  parseYAML: goFunction(['string'], (text) => (text === '' ? anyMap([]) : parseYaml(text))),
  toJSON: json(),
  toJSONPretty: json({ indent: 2 }),
  toUnescapedJSON: json({ isRaw: true }),
  toUnescapedJSONPretty: json({ isRaw: true, indent: 2 }),
  toYAML: goFunction(['interface {}'], yamlText),
  toTOML: goFunction(['interface {}'], toToml),
  base64Encode: goFunction(['string'], (text) => bytesFromText(text).toString('base64')),
  base64Decode: goFunction(['string'], decoded),
  base64URLEncode: goFunction(['string'], (text) =>
    bytesFromText(text).toString('base64').replaceAll('+', '-').replaceAll('/', '_'),
  ),
  base64URLDecode: goFunction(['string'], (text) =>
    decoded(text.replace(/[-_+/]/g, (char) => ({ '-': '+', _: '/' })[char] ?? '!')),
  ),
  sha256Hex: hash('sha256'),
  md5sum: hash('md5'),
  hmacSHA256Hex: goFunction(['string', 'string'], (text, key) =>
    createHmac('sha256', bytesFromText(key)).update(bytesFromText(text)).digest('hex'),
  ),
};
