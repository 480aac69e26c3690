import { isObject, patternSize } from '@steppe/values/internal';
import type { WireSchema, WireType } from '../../wire/wire-schema.js';
import { JOB_WIRE } from '../job.js';
import { namesOf } from './read-job-document.js';

/** Limits on the items of all lists with one name, in the whole job and in each group. */
interface CountLimit {
  readonly what: string;
  readonly perJob: number;
  readonly perGroup?: number;
}

const PORTS: CountLimit = { what: 'ports', perJob: 10_000, perGroup: 1_000 };
const PLACEMENT_RULES: CountLimit = { what: 'constraints, affinities and spreads', perJob: 20_000, perGroup: 1_000 };

const COUNT_LIMITS: ReadonlyMap<string, CountLimit> = new Map([
  ['TaskGroups', { what: 'groups', perJob: 1_000 }],
  ['Tasks', { what: 'tasks', perJob: 3_000, perGroup: 256 }],
  ['Services', { what: 'services', perJob: 3_000, perGroup: 500 }],
  ['Checks', { what: 'checks', perJob: 5_000, perGroup: 500 }],
  ['Templates', { what: 'templates', perJob: 10_000, perGroup: 2_000 }],
  ['Artifacts', { what: 'artifacts', perJob: 5_000, perGroup: 500 }],
  ['Identities', { what: 'identities', perJob: 5_000, perGroup: 256 }],
  ['Networks', { what: 'networks', perJob: 3_000, perGroup: 256 }],
  ['DynamicPorts', PORTS],
  ['ReservedPorts', PORTS],
  ['Constraints', PLACEMENT_RULES],
  ['Affinities', PLACEMENT_RULES],
  ['Spreads', PLACEMENT_RULES],
]);

const BLOCKS: CountLimit = { what: 'blocks', perJob: 50_000 };
const ENTRIES: CountLimit = { what: 'entries in lists and maps', perJob: 100_000, perGroup: 20_000 };
const CHARACTERS: CountLimit = { what: 'characters of text', perJob: 16 * 1_024 * 1_024 };
const PATTERN_STEPS: CountLimit = { what: 'steps in regular expressions', perJob: 50_000 };
const VERSION_CHARACTERS: CountLimit = { what: 'characters in version constraints', perJob: 250_000 };

/** Entries of one list or map. Meta is repeated in the environment of every task. */
const MAX_LENGTH = 5_000;
const LENGTH_LIMITS: ReadonlyMap<string, number> = new Map([
  ['Meta', 1_000],
  ['Datacenters', 1_000],
]);
/** Schedulers match each of them against the datacenter of every node. */
const MAX_WILDCARD_DATACENTERS = 100;
/** Each provider adds a constraint to every group. */
const MAX_SECRET_PROVIDERS = 16;

/** Characters of a name or a setting. Defaults and error messages repeat these for every task or service. */
const MAX_TEXT = 1_024;
const TEXT_LIMITS: ReadonlyMap<string, number> = new Map([
  ...['EmbeddedTmpl', 'Args', 'Command', 'Description'].map((name) => [name, Number.POSITIVE_INFINITY] as const),
  ...['GetterSource', 'RTarget', 'Body', 'Path', 'Tags', 'CanaryTags', 'URL', 'Notes'].map(
    (name) => [name, 64 * 1_024] as const,
  ),
]);

/** Characters in the path of a map's entry. Diffs repeat it for every value below it. */
const MAX_PATH = 2_048;

/** Deeper values are rejected by `readJobDocument`. */
const MAX_DEPTH = 100;
const ANY: WireType = { kind: 'any' };

/**
 * Checks the size of a job in the API's JSON, before anything else processes it: servers validate, compare and store a
 * job synchronously. It stops at the first exceeded limit, and ignores values of the wrong type.
 * @returns a message that names the limit; `undefined` if the job is within all limits
 */
export function jobSizeProblem(json: unknown): string | undefined {
  try {
    new SizeCheck().block(JOB_WIRE, json, 'Job');
    return undefined;
  } catch (error) {
    if (error instanceof LimitExceeded) return `the job is too large: ${error.message}`;
    throw error;
  }
}

class LimitExceeded extends Error {}

/** The position of a value. */
interface Place {
  /** The name of the field; empty inside a map, whose entries also count with their paths. */
  readonly field: string;
  readonly path: string;
  readonly maxText: number;
  readonly depth: number;
}

class SizeCheck {
  readonly #inJob = new Map<CountLimit, number>();
  readonly #secretProviders = new Set<unknown>();
  /** Outside of groups, the job's own level counts as one, because every group inherits from it. */
  #group = { path: 'Job', counts: new Map<CountLimit, number>() };

  block(schema: WireSchema<unknown>, json: unknown, path: string): ReadonlyMap<string, unknown> {
    const given = new Map<string, unknown>();
    if (!isObject(json)) return given;
    this.#count(BLOCKS, 1);
    const fields = namesOf(schema);
    const keys = Object.keys(json);
    if (keys.length > MAX_LENGTH) throw new LimitExceeded(`${path} has more than ${MAX_LENGTH} fields`);
    for (const key of keys) {
      const field = fields.get(key.toLowerCase());
      if (field === undefined || json[key] === null) continue;
      const { name, type } = field;
      given.set(name, json[key]);
      const maxText = type.kind === 'bytes' ? Number.POSITIVE_INFINITY : (TEXT_LIMITS.get(name) ?? MAX_TEXT);
      this.#checkValue(type, json[key], { field: name, path: `${path}.${name}`, maxText, depth: 0 });
    }
    return given;
  }

  #checkValue(type: WireType, json: unknown, place: Place): void {
    if (place.depth > MAX_DEPTH) return;
    if (place.field === '') this.#count(CHARACTERS, place.path.length);
    if (typeof json === 'string') this.#checkText(json, place);
    else if (type.kind === 'object') this.#checkNestedBlock(type.schema, json, place);
    else if (Array.isArray(json)) this.#list('of' in type ? type.of : ANY, json, place);
    else if (isObject(json)) this.#map('of' in type ? type.of : ANY, json, place);
  }

  #checkNestedBlock(schema: WireSchema<unknown>, json: unknown, { field, path }: Place): void {
    const outer = this.#group;
    if (field === 'TaskGroups') this.#group = { path, counts: new Map() };
    const given = this.block(schema, json, path);
    this.#group = outer;
    const target = given.get('RTarget');
    if (typeof target === 'string') this.#checkOperand(given.get('Operand'), target);
    if (field === 'Secrets' && this.#secretProviders.add(given.get('Provider')).size > MAX_SECRET_PROVIDERS) {
      throw new LimitExceeded(`it has more than ${MAX_SECRET_PROVIDERS} secret providers`);
    }
  }

  /** Validation compiles the targets of these operators. */
  #checkOperand(operand: unknown, target: string): void {
    if (operand === 'version' || operand === 'semver') this.#count(VERSION_CHARACTERS, target.length);
    if (operand !== 'regexp') return;
    // Patterns that are too large by themselves are not compiled, and get an error of their own.
    this.#count(PATTERN_STEPS, Math.min(Math.max(target.length, patternSize(target.slice(0, 4_096))), 10_000));
  }

  #list(of: WireType, items: readonly unknown[], place: Place): void {
    const limit = of.kind === 'object' ? COUNT_LIMITS.get(place.field) : undefined;
    if (limit === undefined) this.#checkEntries(items.length, place);
    else this.#count(limit, items.length);
    if (place.field === 'Datacenters' && items.filter(hasWildcard).length > MAX_WILDCARD_DATACENTERS) {
      throw new LimitExceeded(`${place.path} has more than ${MAX_WILDCARD_DATACENTERS} entries with a wildcard`);
    }
    for (const [index, item] of items.entries()) {
      this.#checkValue(of, item, { ...place, path: `${place.path}[${index}]`, depth: place.depth + 1 });
    }
  }

  #map(of: WireType, map: Readonly<Record<string, unknown>>, place: Place): void {
    const keys = Object.keys(map);
    this.#checkEntries(keys.length, place);
    for (const key of keys) {
      const path = `${place.path}.${key}`;
      if (path.length > MAX_PATH) {
        throw new LimitExceeded(`the path of ${path.slice(0, 100)}... has more than ${MAX_PATH} characters`);
      }
      this.#checkValue(of, map[key], { field: '', path, maxText: Number.POSITIVE_INFINITY, depth: place.depth + 1 });
    }
  }

  #checkEntries(count: number, { field, path }: Place): void {
    const limit = LENGTH_LIMITS.get(field) ?? MAX_LENGTH;
    if (count > limit) throw new LimitExceeded(`${path} has more than ${limit} entries`);
    this.#count(ENTRIES, count);
  }

  #checkText({ length }: string, { maxText, path }: Place): void {
    if (length > maxText) throw new LimitExceeded(`${path} has more than ${maxText} characters`);
    this.#count(CHARACTERS, length);
  }

  #count(limit: CountLimit, count: number): void {
    const { what, perJob, perGroup = perJob } = limit;
    const { counts, path } = this.#group;
    for (const sums of [this.#inJob, counts]) sums.set(limit, (sums.get(limit) ?? 0) + count);
    if ((this.#inJob.get(limit) ?? 0) > perJob) throw new LimitExceeded(`it has more than ${perJob} ${what}`);
    if ((counts.get(limit) ?? 0) > perGroup) throw new LimitExceeded(`${path} has more than ${perGroup} ${what}`);
  }
}

const hasWildcard = (value: unknown): boolean => typeof value === 'string' && value.includes('*');
