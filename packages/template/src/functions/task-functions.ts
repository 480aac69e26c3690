import { wildcardMatcher } from '@steppe/values/internal';
import type { TemplateData } from '../data/data-request.js';
import { jsonText } from '../formats/json-text.js';
import type { GoFunction } from '../values/go-value.js';
import { goVariadic, type GoFunctions } from '../values/go-function.js';
import { fromJson } from '../values/json-value.js';
import { caFunctions } from './data/ca-functions.js';
import { catalogFunctions } from './data/catalog-functions.js';
import { consulServiceFunctions } from './data/consul-service-functions.js';
import { keyFunctions } from './data/key-functions.js';
import { nomadServiceFunctions } from './data/nomad-service-functions.js';
import { secretFunctions } from './data/secret-functions.js';
import { variableFunctions } from './data/variable-functions.js';
import { ENCODING_FUNCTIONS } from './encoding-functions.js';
import { environmentFunctions } from './environment-functions.js';
import { LIST_FUNCTIONS } from './list-functions.js';
import { nodeFunctions } from './node-functions.js';
import { NUMBER_FUNCTIONS } from './number-functions.js';
import { scratchFunctions } from './scratch.js';
import { SERVICE_GROUPS } from './service-groups.js';
import { SPRIG_FUNCTIONS } from './sprig/sprig-functions.js';
import type { TemplateContext } from './template-context.js';
import { TEXT_FUNCTIONS } from './text-functions.js';

const disabled: GoFunction = goVariadic([], 'interface {}', () => {
  throw new Error('function is disabled');
});

/** Functions that run programs or write files. They are always denied, whatever the node's configuration. */
const UNSAFE: GoFunctions = { plugin: disabled, writeToFile: disabled };

/** Pure functions. */
const PURE: GoFunctions = {
  ...TEXT_FUNCTIONS,
  ...NUMBER_FUNCTIONS,
  ...LIST_FUNCTIONS,
  ...ENCODING_FUNCTIONS,
  ...SERVICE_GROUPS,
  ...SPRIG_FUNCTIONS,
  ...UNSAFE,
};

const DENIED: readonly string[] = ['executeTemplate', 'plugin', 'writeToFile'];

const dataFunctions = (data: TemplateData): GoFunctions => ({
  ...variableFunctions(data),
  ...nomadServiceFunctions(data),
  ...keyFunctions(data),
  ...consulServiceFunctions(data),
  ...secretFunctions(data),
});

/** The functions of one render of a task's template, excluding the built-ins. */
export function taskFunctions(context: TemplateContext): GoFunctions {
  const functions: Record<string, GoFunction> = {
    ...PURE,
    ...environmentFunctions(context),
    ...nodeFunctions(context),
    ...dataFunctions(context.data),
    ...caFunctions(context),
    ...catalogFunctions(context),
    ...scratchFunctions(),
  };
  const { deniedFunctions = DENIED, jsonFunctions = {} } = context;
  for (const name of deniedNames(deniedFunctions, functions)) functions[name] = disabled;
  // Stored templates call these with the reserved prefix too. Denying the plain name denies both.
  for (const name of ['caLeaf', 'caRoots', 'connect']) functions[`steppe_${name}`] = functions[name] ?? disabled;
  let isDenied: ((name: string) => boolean) | undefined;
  for (const [name, call] of Object.entries(jsonFunctions)) {
    isDenied ??= matcher(deniedFunctions);
    functions[name] = isDenied(name) ? disabled : jsonFunction(call);
  }
  return functions;
}

const jsonFunction = (call: (args: readonly unknown[]) => unknown): GoFunction =>
  goVariadic([], 'interface {}', (...args) =>
    fromJson(call(args.map((arg) => JSON.parse(jsonText(arg)) as unknown)) ?? null, { integers: true }),
  );

/** Cache of the names that patterns deny, which are the same for all renders on a node. */
const denied = new WeakMap<readonly string[], readonly string[]>();

function deniedNames(patterns: readonly string[], functions: GoFunctions): readonly string[] {
  const known = denied.get(patterns);
  if (known !== undefined) return known;
  const names = [...Object.keys(functions), 'executeTemplate'].filter(matcher(patterns));
  denied.set(patterns, names);
  return names;
}

/** Matches names against patterns, in which `*` is a wildcard. */
function matcher(patterns: readonly string[]): (name: string) => boolean {
  const matchers = patterns.map((pattern) => wildcardMatcher(pattern));
  return (name) => matchers.some((matches) => matches(name));
}

let names: ReadonlySet<string> | undefined;

/** Whether a function exists for task templates, even if it is denied. */
export function isTaskFunction(name: string): boolean {
  names ??= new Set([...Object.keys(taskFunctions(NOWHERE)), 'executeTemplate']);
  return names.has(name);
}

const NOWHERE: TemplateContext = {
  env: {},
  data: {
    read: () => {
      throw new Error('no data source is available');
    },
  },
  now: () => 0,
  interfaces: () => [],
};
