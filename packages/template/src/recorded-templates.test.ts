import { describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DataAnswer, DataReplies, DataRequest, NomadServiceData, TemplateData } from './data/data-request.js';
import { requestName } from './data/request-name.js';
import { parseEnvFile } from './env-file/parse-env-file.js';
import { isTaskFunction, taskFunctions } from './functions/task-functions.js';
import { renderWithData } from './render-with-data.js';
import { Template } from './template.js';
import { renderTemplate } from './testing/render.js';

/** What the templates of `test/recorded-templates` see. */
interface World {
  readonly env: Readonly<Record<string, string>>;
  readonly variables: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly nomad_services: readonly NomadServiceData[];
  readonly consul_kv: Readonly<Record<string, string>>;
  readonly consul_health: readonly {
    readonly Service: { readonly Service: string; readonly Tags: readonly string[] };
  }[];
  readonly vault: Readonly<Record<string, unknown>>;
  readonly files: Readonly<Record<string, string>>;
}

type Given = { readonly [K in keyof World]?: World[K] | true };

interface RecordedTemplate extends Given {
  readonly name: string;
  readonly template: string;
  readonly error_on_missing_key?: boolean;
  readonly left_delimiter?: string;
  readonly right_delimiter?: string;
  readonly function_denylist?: readonly string[];
  readonly output?: string;
  readonly error?: string;
  readonly waits_for?: readonly string[];
  readonly watches?: readonly string[];
}

const readJson = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../test/recorded-templates/${name}`, import.meta.url), 'utf8'));

const common = readJson('surroundings.json') as World;
const root = createTempDirectory();
const task = join(root, 'web');
const home = { namespace: 'default', region: 'global' };

const located = (text: string): string => text.replaceAll('@TASK@', task).replaceAll('@ALLOC@', root);

const NOTHING: World = {
  env: common.env,
  variables: {},
  nomad_services: [],
  consul_kv: {},
  consul_health: [],
  vault: {},
  files: {},
};

function worldOf(recorded: Given): World {
  const given = Object.entries(recorded).filter(([name]) => Object.hasOwn(NOTHING, name));
  const shared = Object.entries(common).filter(([name]) =>
    given.some(([other, value]) => other === name && value === true),
  );
  return { ...NOTHING, ...Object.fromEntries(given), ...Object.fromEntries(shared) };
}

/** Answers a request as servers and nodes do; `undefined` if the template must wait. */
const ANSWERS: {
  readonly [K in DataRequest['kind']]: (
    request: Extract<DataRequest, { readonly kind: K }>,
    world: World,
  ) => { readonly value: DataReplies[K] } | undefined;
} = {
  variable: ({ path, waits }, { variables }) => {
    const items = variables[path];
    if (items === undefined) return waits ? undefined : { value: undefined };
    return { value: { namespace: 'default', path, createIndex: 5, modifyIndex: 6, items } };
  },
  variables: ({ prefix, waits }, { variables }) => {
    const paths = Object.keys(variables).filter((path) => path.startsWith(prefix));
    if (waits && paths.length === 0) return undefined;
    return { value: paths.map((path) => ({ namespace: 'default', path, createIndex: 5, modifyIndex: 6 })) };
  },
  'nomad service': ({ choice, name, tag }, { nomad_services }) => {
    const found = nomad_services.filter(
      (each) => each.ServiceName === name && (tag === '' || each.Tags?.includes(tag)),
    );
    return { value: choice === undefined ? found : chosen(found, choice) };
  },
  'nomad services': (_, { nomad_services }) => ({
    value: [...new Set(nomad_services.map(({ ServiceName }) => ServiceName))].map((name) => ({
      name,
      tags: [...new Set(nomad_services.flatMap((each) => (each.ServiceName === name ? (each.Tags ?? []) : [])))],
    })),
  }),
  service: ({ name, tag }, { consul_health }) => ({
    value: consul_health.filter(
      ({ Service }) => Service.Service === name && (tag === '' || Service.Tags.includes(tag)),
    ),
  }),
  services: () => ({ value: [] }),
  key: ({ key, waits }, { consul_kv }) =>
    waits && consul_kv[key] === undefined ? undefined : { value: consul_kv[key] },
  keys: ({ prefix, waits }, { consul_kv }) => {
    const found = Object.entries(consul_kv).filter(([key]) => key.startsWith(prefix));
    return waits && found.length === 0 ? undefined : { value: found.map(([key, value]) => ({ key, value })) };
  },
  secret: ({ path }, { vault }) => {
    const value = vault[path] ?? vault[path.replace('/', '/data/')];
    return value === undefined ? undefined : { value };
  },
  secrets: () => ({ value: [] }),
  file: ({ path }) => {
    const target = realpathSync(path);
    if (!target.startsWith(`${task}/`)) throw new Error(`'${path}' is outside of sandbox`);
    return { value: readFileSync(target, 'utf8') };
  },
};

/** Chooses instances of a service as the HTTP API does. */
function chosen(
  services: readonly NomadServiceData[],
  { count, key }: { readonly count: number; readonly key: string },
): readonly NomadServiceData[] {
  const hashOf = ({ Port, AllocID, ID, Address, ServiceName, Tags }: NomadServiceData): string => {
    const port = Buffer.alloc(8);
    port.writeBigUInt64BE(BigInt(Port));
    const texts = [AllocID, ID, 'default', Address, ServiceName, ...(Tags ?? []), key];
    return createHash('sha256').update(port).update(texts.join('')).digest('hex');
  };
  return services.toSorted((a, b) => (hashOf(a) < hashOf(b) ? -1 : 1)).slice(0, count);
}

/** Data that arrives after a template has asked for it. */
class ArrivingData implements TemplateData {
  readonly #world: World;
  readonly #asked = new Set<string>();
  readonly #arrived = new Set<string>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Delivers all requested data. @returns whether there was any */
  arrive(): boolean {
    const { size } = this.#arrived;
    for (const key of this.#asked) this.#arrived.add(key);
    return this.#arrived.size > size;
  }

  read<R extends DataRequest>(request: R): DataAnswer<R['kind']> {
    const key = JSON.stringify(request);
    this.#asked.add(key);
    const answer = this.#arrived.has(key)
      ? (ANSWERS[request.kind] as (request: R, world: World) => { value: DataReplies[R['kind']] } | undefined)(
          request,
          this.#world,
        )
      : undefined;
    return answer === undefined ? { state: 'pending' } : { state: 'known', value: answer.value };
  }
}

function render(recorded: RecordedTemplate) {
  const world = worldOf(recorded);
  for (const [name, text] of Object.entries(world.files)) {
    mkdirSync(dirname(join(task, name)), { recursive: true });
    writeFileSync(join(task, name), text);
  }
  const template = new Template(located(recorded.template), {
    delimiters: { left: recorded.left_delimiter ?? '', right: recorded.right_delimiter ?? '' },
    hasFunction: isTaskFunction,
  });
  const data = new ArrivingData(world);
  const context = {
    env: Object.fromEntries(Object.entries(world.env).map(([name, value]) => [name, located(value)])),
    now: () => 0,
    interfaces: () => [{ interface: 'lo', address: '127.0.0.1', internal: true, prefixLength: 8 }],
    ...(recorded.function_denylist === undefined ? {} : { deniedFunctions: recorded.function_denylist }),
  };
  for (;;) {
    const rendering = renderWithData(template, {
      data,
      functions: (recordedData) => taskFunctions({ ...context, data: recordedData }),
      missingKey: recorded.error_on_missing_key === true ? 'error' : 'zero',
    });
    if (!data.arrive()) return rendering;
  }
}

/** The kind, the line and the column of an error. */
const placeOf = (message: string): string => /^\w+: template: :\d+(?::\d+)?:/.exec(message)?.[0] ?? message;

function resultOf(recorded: RecordedTemplate): object {
  try {
    const { text, missing, requests } = render(recorded);
    const names = (all: readonly DataRequest[]) => all.map((request) => requestName(request, home));
    if (text === undefined) return { waits_for: names(missing) };
    return { output: text, watches: names(requests) };
  } catch (error) {
    return { error: placeOf(error instanceof Error ? error.message : String(error)) };
  }
}

describe('templates are rendered as they were recorded', () => {
  test.each((readJson('templates.json') as readonly RecordedTemplate[]).map((each) => [each.name, each] as const))(
    '%s',
    (_, recorded) => {
      const { error, output, waits_for, watches = [] } = recorded;
      const expected =
        error !== undefined
          ? { error: placeOf(error) }
          : waits_for === undefined
            ? { output: located(output ?? ''), watches: watches.map(located) }
            : { waits_for: waits_for.map((name) => name.split(': ')[0]) };
      expect(resultOf(recorded)).toEqual(expected);
    },
  );
});

describe('functions have the results of the libraries that they come from', () => {
  test.each(readJson('library-functions.json') as readonly (readonly [string, string | null])[])(
    '%s',
    (source, output) => {
      if (output === null) expect(() => renderTemplate(source)).toThrow('template: ');
      else expect(renderTemplate(source)).toBe(output);
    },
  );
});

describe('files with environment variables', () => {
  interface EnvFile {
    readonly text: string;
    readonly env?: Readonly<Record<string, string>>;
    readonly error?: string;
  }
  test.each((readJson('env-files.json') as readonly EnvFile[]).map((each) => [each.text, each] as const))(
    '%j',
    (text, { env, error }) => {
      if (error === undefined) expect(parseEnvFile(text)).toEqual(env);
      else expect(() => parseEnvFile(text)).toThrow(error);
    },
  );
});

test.each([
  ['A=abc#def', 'abc#def'],
  ['A=#abc', '#abc'],
  ['A="a"#b', 'a#b'],
  ['A=a#b #c', 'a#b'],
  ['A="a #b" #c', 'a #b'],
  ['A= #c', ''],
])('a comment begins only after white space: %s', (text, A) => {
  expect(parseEnvFile(text, () => expect(text).toBe('without a loss'))).toEqual({ A });
});
