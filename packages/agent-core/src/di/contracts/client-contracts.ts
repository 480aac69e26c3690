import type {
  AllocationHook,
  AllocHookContext,
  AttachedHook,
  Fingerprinter,
  RunningTask,
  TaskHook,
} from '@steppe/client';
import type { SecretProvider, TaskLogSink, TemplateFunction } from '@steppe/extension';
import { contract as is, viewOf, type ConfigSchema, type Contract, type Place } from '@steppe/values/internal';
import { types } from 'node:util';

const SINK_NAME = /^[\w@][\w@./-]{0,127}$/;
const MAX_SINK_TIMEOUT_MS = 3_600_000;

const isSinkTimeout = (ms: unknown): boolean => typeof ms === 'number' && ms >= 1 && ms <= MAX_SINK_TIMEOUT_MS;

/** The contracts of what extends the client role, by the id of the token. */
export function clientContracts(): Readonly<Record<string, Contract>> {
  const texts = is.optional(is.list(is.text));
  const fingerprint = is.object({
    attributes: is.record(is.text),
    removed: texts,
    resources: is.optional(is.storable),
    warnings: texts,
  });
  return {
    '@steppe/client/TaskDriver': taskDriver(),
    '@steppe/client/AllocationHook': allocationHook(),
    '@steppe/client/Fingerprinter': is.object<Fingerprinter>({
      name: is.text,
      order: is.optional(is.number),
      fingerprint: is.asyncMethod(fingerprint),
      follow: is.optional(
        is.intercepted(async (call, [found, ...rest], at) => {
          const report = found as (value: unknown) => void;
          return call((value: unknown) => report(fingerprint(value, is.inside(at, 'found'))), ...rest);
        }),
      ),
      reload: is.optional(is.asyncMethod()),
    }),
    '@steppe/client/ServerFinder': is.optional(is.object({ find: is.method(is.asyncIterable(is.list(is.text))) })),
    '@steppe/services/ServiceFollower': is.object({
      follow: withAllocation(is.object({ offer: is.asyncMethod(), ...reporting() })),
    }),
    '@steppe/extension/SecretProvider': is.object<SecretProvider>({
      name: is.text,
      version: is.optional(is.text),
      read: is.eitherMethod(is.optional(is.object({ values: is.record(is.text), ttlMs: is.optional(is.number) }))),
    }),
    '@steppe/extension/TaskLogSink': is.object<TaskLogSink>({
      name: is.valid(
        '1 to 128 letters, digits and "_@./-"',
        (name) => typeof name === 'string' && SINK_NAME.test(name),
      ),
      timeoutMs: is.optional(is.valid(`a number from 1 to ${MAX_SINK_TIMEOUT_MS}`, isSinkTimeout)),
      write: is.callable,
      handleGap: is.optional(is.callable),
    }),
    '@steppe/extension/TemplateFunction': is.object<TemplateFunction>({
      name: is.text,
      ttlMs: is.optional(is.number),
      call: is.eitherMethod(is.valid('a JSON value, without maps, sets, bigints, NaN or cycles', isEncodable)),
    }),
  };
}

/** Less strict than what is stored: a template can use a date as its text, and an instance as its fields. */
function isEncodable(result: unknown): boolean {
  let isLossless = true;
  const inspect = (_: string, part: unknown): unknown => {
    if (types.isMap(part) || types.isSet(part) || (typeof part === 'number' && !Number.isFinite(part)))
      isLossless = false;
    return part;
  };
  try {
    return JSON.stringify(result, inspect) !== undefined && isLossless;
  } catch {
    return false;
  }
}

const isStandardSchema = (schema: unknown): boolean =>
  typeof (schema as Partial<ConfigSchema> | null)?.['~standard']?.validate === 'function';

function taskDriver(): Contract {
  const [place, name] = [is.oneOf('node', 'own'), is.optional(is.text)];
  const abilities = is.optional(
    is.object({
      fileSystem: place,
      groupNetwork: is.flag,
      hostname: is.flag,
      environment: is.optional(place),
      defaultUser: name,
      portVariable: name,
    }),
  );
  const action = is.optional(is.asyncMethod());
  const task = runningTask();
  return is.object({
    name: is.text,
    order: is.optional(is.number),
    configSchema: is.optional(is.valid('a Standard Schema', isStandardSchema)),
    abilities,
    abilitiesFor: is.optional(is.method(abilities)),
    groupNetworks: is.optional(
      is.object({
        create: is.asyncMethod(
          is.object({ namespace: is.text, containerId: name, address: is.text, hostname: is.text }),
        ),
        remove: is.asyncMethod(),
        removeOthers: action,
        reconcile: action,
      }),
    ),
    fingerprint: is.asyncMethod(
      is.object({ attributes: is.record(is.text), detected: is.flag, healthy: is.flag, healthDescription: is.text }),
    ),
    start: is.asyncMethod(task),
    prefetch: action,
    recover: is.asyncMethod(is.optional(task)),
    find: is.optional(is.asyncMethod(is.optional(task))),
    shareCores: is.optional(is.callable),
    clear: action,
  });
}

function runningTask(): Contract {
  const stream = is.object({ on: is.callable });
  const command = is.object({
    stdin: stream,
    stdout: stream,
    stderr: stream,
    exitCode: is.promise(is.number),
    resize: is.asyncMethod(),
    kill: is.asyncMethod(),
  });
  const fields = is.object({});
  return is.object<RunningTask>({
    handle: (value, at) => is.storable(fields(value, at), at),
    notes: is.optional(is.list(is.text)),
    network: is.optional(is.object({ address: is.text, isAdvertised: is.flag, ports: is.record(is.number) })),
    hasEnded: is.optional(is.flag),
    exit: is.promise(
      is.object({
        exitCode: is.number,
        signal: is.number,
        oomKilled: is.flag,
        reason: is.text,
        mayStillRun: is.optional(is.flag),
      }),
    ),
    processes: is.optional(is.asyncMethod(is.list(is.number))),
    publishedPorts: is.optional(is.asyncMethod(is.list(is.number))),
    signal: is.asyncMethod(),
    stop: is.asyncMethod(),
    usage: is.asyncMethod(
      is.object({ memoryBytes: is.number, userMs: is.number, systemMs: is.number, pids: is.list(is.number) }),
    ),
    execute: is.optional(is.asyncMethod(command)),
    profile: is.optional(is.asyncMethod()),
    detach: is.asyncMethod(),
  });
}

function allocationHook(): Contract {
  const [action, notice] = [is.optional(is.asyncMethod()), is.optional(is.callable)];
  const variables = is.record(is.text);
  const start = is.optional(is.asyncMethod(is.optional(variables)));
  const mount = is.object({
    source: is.text,
    target: is.text,
    readOnly: is.flag,
    propagation: is.oneOf('private', 'host-to-task', 'bidirectional'),
    selinuxLabel: is.optional(is.oneOf('z', 'Z')),
    isRecursive: is.optional(is.flag),
    isDevice: is.optional(is.flag),
  });
  const taskHook = is.object<TaskHook>({
    setUp: action,
    references: is.optional(is.method(variables)),
    mounts: is.optional(is.method(is.list(mount))),
    secretValues: is.optional(is.method(is.iterable(is.text))),
    prepare: start,
    resume: start,
    started: action,
    updated: notice,
    stopping: action,
    release: notice,
  });
  const attached = is.object<AttachedHook>({
    ...reporting(),
    setUp: action,
    prepare: action,
    updated: notice,
    stopping: action,
    ended: action,
    tearDown: action,
    servicesHealth: is.optional(is.method(is.oneOf('passing', 'unknown', 'failing'))),
    forTask: is.optional(is.method(is.optional(taskHook))),
  });
  return is.object<AllocationHook>({
    name: is.text,
    order: is.optional(is.number),
    onlyDeclaredTokens: is.optional(is.flag),
    remembersFiles: is.optional(is.flag),
    attach: withAllocation(is.optional(attached)),
  });
}

/** The members that hooks and the followers of services have in common. */
const reporting = (): Readonly<Record<'killing' | 'release' | 'checks' | 'report', Contract>> => ({
  killing: is.optional(is.callable),
  release: is.optional(is.callable),
  checks: is.optional(is.method(is.list(is.object({})))),
  report: is.optional(is.method(is.record(is.optional(is.storable)))),
});

/** A method that gets an allocation, with which it can store a value. */
const withAllocation = (result: Contract): Contract =>
  is.intercepted((call, [allocation], at) =>
    is.immediate(result)(call(withCheckedMemory(allocation as AllocHookContext, at)), at),
  );

function withCheckedMemory(allocation: AllocHookContext, at: Place): AllocHookContext {
  const remember = async (value: unknown): Promise<void> => {
    is.optional(is.storable)(value, { ...at, path: 'remember(value)' });
    // The value is copied, because it is written again with each later change of the allocation.
    return allocation.remember(structuredClone(value));
  };
  return viewOf(allocation, new Map([['remember', remember]]));
}
