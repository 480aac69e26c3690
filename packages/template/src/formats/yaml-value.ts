import { decodeBase64 } from '@steppe/values';
import { lazyLibrary } from '@steppe/values/internal';
import type { ScalarTag } from 'yaml' with { 'resolution-mode': 'require' };
import { isInt64 } from '../values/based-integer.js';
import { textFromBytes } from '../values/bytes.js';
import { anyList, GoInteger, GoMap, type GoKey, type GoValue } from '../values/go-value.js';
import requireYaml from './load-yaml.cjs';
import { yamlScalar, type YamlScalar } from './yaml-scalar.js';

const loadYaml = lazyLibrary(requireYaml);

/** Maximum number of alias expansions. */
const MAX_ALIASES = 10_000;

/** Characters that YAML forbids. */
const CONTROL = /[^\t\n\r\x20-\x7e\x85\xa0-\ufffd\u{10000}-\u{10ffff}]/u;

/** Reads the first document of a YAML 1.1 text. @throws an `Error` with the line */
export function parseYaml(source: string): GoValue {
  if (CONTROL.test(source)) throw new Error('yaml: control characters are not allowed');
  const document = loadYaml().parseDocument(source, {
    schema: 'failsafe',
    customTags: TAGS,
    merge: true,
    // The library's duplicate key check takes quadratic time. As in Go, the last key wins.
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'silent',
  });
  const error = document.errors.find(({ code }) => code !== 'MULTIPLE_DOCS');
  if (error !== undefined) {
    const line = source.slice(0, error.pos[0]).split('\n').length;
    throw new Error(`yaml: line ${line}: ${error.message}`);
  }
  const value: unknown = document.toJS({ mapAsMap: true, maxAliasCount: MAX_ALIASES });
  return fromYaml(value, new Map());
}

const STANDARD = 'tag:yaml.org,2002:';

const tagged = (name: string, resolve: (source: string) => YamlScalar): ScalarTag => ({
  tag: `${STANDARD}${name}`,
  resolve: (source, onError) => {
    const value = resolve(source);
    if (typeof value === 'string' && name !== 'binary' && name !== 'timestamp') {
      onError(`cannot decode "${source}" as a !!${name}`);
    }
    return value;
  },
});

const TAGS: ScalarTag[] = [
  // Every plain scalar except the merge key.
  { tag: `${STANDARD}plain`, default: true, test: /^(?!<<$)/, resolve: yamlScalar },
  tagged('int', yamlScalar),
  tagged('float', (source) => {
    const value = yamlScalar(source);
    return typeof value === 'bigint' ? Number(value) : value;
  }),
  tagged('bool', yamlScalar),
  tagged('null', yamlScalar),
  tagged('timestamp', String),
  tagged('binary', (source) => {
    const bytes = decodeBase64(source);
    return bytes === undefined ? source : textFromBytes(bytes);
  }),
];

/** @param known - nodes that are already converted, because aliases can repeat large parts */
function fromYaml(value: unknown, known: Map<object, GoValue>): GoValue {
  // Only numbers that are too large for an `int` have another type.
  if (typeof value === 'bigint' && !isInt64(value)) return new GoInteger('uint64', value);
  if (isKey(value)) return value;
  if (typeof value !== 'object' || value === null) return null;
  const found = known.get(value);
  if (found !== undefined) return found;
  const converted = Array.isArray(value)
    ? anyList(value.map((item) => fromYaml(item, known)))
    : new GoMap({ keyType: 'interface {}', valueType: 'interface {}' }, entriesOf(value, known));
  known.set(value, converted);
  return converted;
}

function entriesOf(value: object, known: Map<object, GoValue>): Map<GoKey, GoValue> {
  const entries = new Map<GoKey, GoValue>();
  for (const [key, item] of value instanceof Map ? value : []) {
    if (!isKey(key)) throw new Error('yaml: a list or a map cannot be a key');
    entries.set(key, fromYaml(item, known));
  }
  return entries;
}

const isKey = (value: unknown): value is GoKey =>
  value === null || ['string', 'boolean', 'number', 'bigint'].includes(typeof value);
