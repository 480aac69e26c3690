import { lazyLibrary } from '@steppe/values/internal';
import type { Scalar, YAMLMap, YAMLSeq } from 'yaml' with { 'resolution-mode': 'require' };
import { BudgetError, type Budget } from '../evaluation/budget.js';
import { fromInteger, parseNumber } from '../values/big-float.js';
import { BOOL, NUMBER, TEXT } from '../values/type.js';
import { FALSE, NULL, number, object, text, TRUE, tuple, weightOf, type Value } from '../values/value.js';
import { convertedAt, entriesOf, itemsOf, stringArgument } from './arguments.js';
import { FunctionError } from './hcl-function.js';
import { requireYaml } from './libraries.cjs';

const loadYaml = lazyLibrary(requireYaml);

const MAX_DEPTH = 100;
const MAX_ALIASES = 1000;

const NULLS = /^(?:~|null|Null|NULL|)$/;
const TRUES = /^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/;
const FALSES = /^(?:n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const BASED = /^([-+]?)0(?:(b)([01]+)|o?([0-7]+)|(x)([0-9a-fA-F]+))$/;
const DECIMAL = /^[-+]?\.?\d/;
const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
const MOMENT = /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt]|[ \t]+)(\d\d?):(\d\d):(\d\d)(?:\.\d*)?[ \t]*(Z|[-+]\d\d:\d\d)?)?$/;

/** Parses a YAML 1.1 document. @throws {@link FunctionError} */
export function parseYaml(source: string, budget: Budget): Value {
  const yaml = loadYaml();
  // The library returns scalars as text. It does not check for repeated keys, which would take quadratic time.
  const documents = yaml.parseAllDocuments(source, { schema: 'failsafe', uniqueKeys: false, prettyErrors: false });
  if ('empty' in documents) return NULL;
  const [document, second] = documents;
  // Tags are resolved below.
  const warnings = document?.warnings.filter(({ code }) => code !== 'TAG_RESOLVE_FAILED') ?? [];
  const [error] = [...(document?.errors ?? []), ...warnings];
  if (error?.code === 'RESOURCE_EXHAUSTION') throw tooDeep();
  if (error !== undefined) throw syntaxError(source, error.message, error.pos[0]);
  if (second !== undefined) throw new FunctionError('only one document is allowed');
  return new YamlReader(yaml, budget).value(document?.contents ?? null);
}

const tooDeep = (): BudgetError => new BudgetError(`YAML may be nested ${MAX_DEPTH} levels deep.`);

/** For unclosed brackets, Nomad reports the number of lines up to the end of the input. */
function syntaxError(source: string, message: string, offset: number): FunctionError {
  const unclosed = /^Flow (sequence|map) .*end with a/.exec(message);
  if (unclosed !== null) {
    const lines = source.replace(/\n$/, '').split('\n').length;
    const close = unclosed[1] === 'map' ? '}' : ']';
    return new FunctionError(`on line ${lines}, column 1: did not find expected ',' or '${close}'`);
  }
  const before = source.slice(0, offset).split('\n');
  const reason = message.charAt(0).toLowerCase() + message.slice(1);
  return new FunctionError(`on line ${before.length}, column ${(before.at(-1) ?? '').length + 1}: ${reason}`);
}

class YamlReader {
  readonly #yaml: ReturnType<typeof loadYaml>;
  readonly #budget: Budget;
  readonly #anchors = new Map<string, Value>();
  #aliases = 0;
  #depth = 0;

  constructor(yaml: ReturnType<typeof loadYaml>, budget: Budget) {
    this.#yaml = yaml;
    this.#budget = budget;
  }

  value(node: unknown): Value {
    const { isAlias, isMap, isScalar, isSeq } = this.#yaml;
    if (isAlias(node)) return this.#copy(node.source);
    if (!isScalar(node) && !isMap(node) && !isSeq(node)) return NULL;
    const value = isScalar(node) ? scalar(node) : this.#convertCollection(node);
    if (node.anchor !== undefined) this.#anchors.set(node.anchor, value);
    return value;
  }

  #copy(anchor: string): Value {
    const value = this.#anchors.get(anchor);
    if (value === undefined) throw new FunctionError(`unknown anchor "${anchor}"`);
    this.#aliases += 1;
    if (this.#aliases > MAX_ALIASES) throw new BudgetError(`YAML may refer to anchors ${MAX_ALIASES} times.`);
    this.#budget.takeElements(weightOf(value));
    return value;
  }

  #convertCollection(node: YAMLMap | YAMLSeq): Value {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw tooDeep();
    this.#budget.takeElements(node.items.length);
    const value = this.#yaml.isMap(node)
      ? this.#convertObject(node)
      : tuple(node.items.map((item) => this.value(item)));
    this.#depth -= 1;
    return value;
  }

  /** Keys of the map itself take precedence over those merged with `<<`. */
  #convertObject(node: YAMLMap): Value {
    const own: [string, Value][] = [];
    const merged: [string, Value][] = [];
    for (const { key, value } of node.items) {
      if (this.#yaml.isScalar(key) && key.value === '<<' && key.type === 'PLAIN') this.#merge(value, merged);
      else own.push([this.#convertKey(key), this.value(value)]);
    }
    return object([...merged, ...own]);
  }

  /** If several maps are merged, the first one takes precedence. */
  #merge(node: unknown, entries: [string, Value][]): void {
    const value = this.value(node);
    for (const map of itemsOf(value)?.toReversed() ?? [value]) {
      const more = entriesOf(map);
      if (more === undefined) throw new FunctionError('"<<" needs a map or a list of maps');
      this.#budget.takeElements(more.size);
      for (const entry of more) entries.push(entry);
    }
  }

  #convertKey(node: unknown): string {
    const key = this.value(node);
    if (key.kind === 'null') throw new FunctionError('a key of a map must not be null');
    return stringArgument(convertedAt([key], 0, TEXT));
  }
}

const STANDARD = 'tag:yaml.org,2002:';

function scalar(node: Scalar): Value {
  const source = typeof node.value === 'string' ? node.value : '';
  switch (node.tag?.replace(STANDARD, '')) {
    case undefined:
      return node.type === 'PLAIN' || node.type === undefined ? plainScalar(source) : text(source);
    case 'str':
    case 'binary':
      return text(source);
    case 'int':
    case 'float':
      return convertedAt([text(source)], 0, NUMBER);
    case 'bool':
      return convertedAt([plainScalar(source)], 0, BOOL);
    case 'null':
      return NULL;
    case 'timestamp':
      return plainScalar(source);
    default:
      throw new FunctionError(`unsupported tag "${node.tag}"`);
  }
}

/** Value of an unquoted scalar in YAML 1.1. */
function plainScalar(source: string): Value {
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
