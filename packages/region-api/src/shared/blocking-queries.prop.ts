import { expect, test } from '@jest/globals';
import { MANAGEMENT_ACL } from '@steppe/acl';
import { JOB_WIRE, SCALING_EVENT_WIRE, type Allocation } from '@steppe/domain';
import {
  ALLOCATION_WIRE,
  DEPLOYMENT_WIRE,
  DYNAMIC_VOLUME_WIRE,
  EVALUATION_WIRE,
  SERVICE_REGISTRATION_WIRE,
} from '@steppe/domain/internal';
import { Query, type ApiRequest, type Reply } from '@steppe/http';
import { StateReads } from '@steppe/region/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import {
  BUILT_IN_TABLES,
  EngineStateStore,
  EVALUATIONS,
  JOB_VERSIONS,
  JOBS,
  MemoryEngine,
  type Leadership,
  type StateTransaction,
  type Table,
} from '@steppe/state';
import {
  ALLOCATIONS,
  DEPLOYMENTS,
  HOST_VOLUMES,
  JOB_CHILDREN,
  jobKey,
  jobVersionKey,
  SCALING_EVENTS,
  SERVICE_INSTANCES,
  serviceKey,
  SERVICES,
  VARIABLES,
} from '@steppe/state/internal';
import { SeededRandom, SimClock } from '@steppe/testing';
import { encodeJson, isSteppeError } from '@steppe/values';
import { AllocationHandlers } from '../allocations/handlers.js';
import { DeploymentHandlers } from '../deployments/handlers.js';
import { EvaluationHandlers } from '../evaluations/handlers.js';
import { collectionHandlers } from '../jobs/collection-handlers.js';
import { deploymentHandlers } from '../jobs/deployment-handlers.js';
import { jobHandlers } from '../jobs/job-handlers.js';
import { statusHandlers } from '../jobs/status-handlers.js';
import { versionHandlers } from '../jobs/version-handlers.js';
import { NodeHandlers } from '../nodes/handlers.js';
import { ServiceHandlers } from '../services/handlers.js';
import { VariableHandlers } from '../variables/handlers.js';
import { VolumeHandlers } from '../volumes/handlers.js';

/** The queries ask for the first job. */
const WEB = { namespace: 'default', id: 'web' };
const KEYS = [WEB, { namespace: 'default', id: 'api' }, { namespace: 'team', id: 'web' }];
const GROUPS = [{ Name: 'front', Volumes: { data: { Type: 'host', Source: 'data' } } }];

/** Makes one random write. All rows that it touches belong to `job`, and their IDs begin with its position. */
function write(tx: StateTransaction, random: SeededRandom, position: number): void {
  const pick = <T>(...items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T;
  const job = KEYS[position] ?? WEB;
  const { namespace, id: jobId } = job;
  const anyId = (): string => `${position}${pick('a', 'b')}`;
  const id = anyId();
  const row = tx.get(JOBS, jobKey(job));
  const nodeId = `node-${position}`;
  const own = { id, namespace, jobId };
  const report = (changes: Partial<Allocation>) => (): void => {
    const before = tx.get(ALLOCATIONS, id);
    if (before !== undefined) tx.put(ALLOCATIONS, { ...before, ...changes });
  };
  const remove = (table: Table) => (): unknown => tx.delete(table, id);
  const service = { namespace, serviceName: jobId };
  const countInstances = (): void => {
    const instances = [...tx.find(SERVICE_INSTANCES, 'service', serviceKey(service))].length;
    if (instances > 0) tx.put(SERVICES, { ...service, instances });
    else tx.delete(SERVICES, serviceKey(service));
  };
  const place = (): void => {
    const jobModifyIndex = tx.get(JOB_VERSIONS, jobVersionKey(job, row?.version ?? 0))?.modifyIndex ?? 0;
    const links = { nodeId, evalId: anyId(), deploymentId: anyId(), jobModifyIndex, jobVersion: row?.version ?? 0 };
    const status = { taskGroup: 'front', desiredStatus: 'run', clientStatus: 'pending' };
    tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...own, ...links, ...status });
  };
  pick<() => unknown>(
    () => {
      const version = (row?.version ?? -1) + 1;
      tx.put(JOB_VERSIONS, { ...JOB_WIRE.decode({ Type: 'service', TaskGroups: GROUPS }, 'Job'), ...job, version });
      if (version > 0 && pick(true, false)) tx.delete(JOB_VERSIONS, jobVersionKey(job, version - 1));
      tx.put(JOBS, { ...job, version, status: 'pending' });
    },
    () => row && tx.put(JOBS, { ...row, status: pick('running', 'dead') }),
    () => {
      if (random.next() < 0.7) return;
      tx.delete(JOBS, jobKey(job));
      tx.delete(JOB_CHILDREN, jobKey(job));
      for (const { version } of Array.from(tx.find(JOB_VERSIONS, 'job', jobKey(job))))
        tx.delete(JOB_VERSIONS, jobVersionKey(job, version));
      for (const each of Array.from(tx.find(ALLOCATIONS, 'job', jobKey(job)))) tx.delete(ALLOCATIONS, each.id);
    },
    () => row && tx.put(JOB_CHILDREN, { ...job, pending: 0, running: 0, dead: tx.index }),
    () => {
      const events = [{ ...SCALING_EVENT_WIRE.empty, message: `${tx.index}` }];
      tx.put(SCALING_EVENTS, { ...job, group: 'front', events });
    },
    () => row && place(),
    () => row && place(),
    report({ clientStatus: pick('running', 'failed') }),
    report({ clientDescription: `${tx.index}` }),
    report({ desiredStatus: 'stop' }),
    report({ followupEvalId: anyId() }),
    report({
      deploymentStatus: { healthy: pick(true, false), canary: pick(true, false), timestampMs: 0, modifyIndex: 0 },
    }),
    remove(ALLOCATIONS),
    () => {
      const queuedAllocations = pick<Record<string, number>>({}, { front: tx.index });
      const status = pick('complete', 'canceled');
      tx.put(EVALUATIONS, { ...EVALUATION_WIRE.empty, ...own, status, queuedAllocations, nextEval: pick('', anyId()) });
    },
    remove(EVALUATIONS),
    () => {
      const status = pick('running', 'successful');
      tx.put(DEPLOYMENTS, { ...DEPLOYMENT_WIRE.empty, ...own, status, jobCreateIndex: row?.createIndex ?? 0 });
    },
    remove(DEPLOYMENTS),
    () => {
      const instance = { ...own, ...service, allocId: id, address: '10.0.0.1', tags: [pick('x', 'y')] };
      tx.put(SERVICE_INSTANCES, { ...SERVICE_REGISTRATION_WIRE.empty, ...instance, isDeleted: false });
      countInstances();
    },
    () => {
      if (tx.get(SERVICE_INSTANCES, id) === undefined) return;
      tx.delete(SERVICE_INSTANCES, id);
      countInstances();
    },
    () => {
      const times = { createTimeMs: 0, modifyTimeMs: 0, delayedUntilMs: 0, valueIndex: 0 };
      tx.put(VARIABLES, { namespace, path: `${jobId}/${id}`, keyId: 'key', sealed: 'items', ...times });
    },
    () => tx.delete(VARIABLES, `${namespace}/${jobId}/${id}`),
    () =>
      tx.put(HOST_VOLUMES, {
        ...DYNAMIC_VOLUME_WIRE.empty,
        id,
        namespace,
        name: 'data',
        nodeId,
        step: 'keep',
        problem: '',
      }),
    remove(HOST_VOLUMES),
  )();
}

interface Case {
  readonly name: string;
  readonly handle: (request: never) => unknown;
  readonly id: string;
  readonly query: string;
  /** `exact`: returns only if its answer changes. Otherwise the positions of the jobs whose writes may wake it. */
  readonly wakes: 'exact' | readonly number[];
}

function casesFor(state: EngineStateStore, reads: StateReads): readonly Case[] {
  const deps = { state, reads } as never;
  const job = { ...jobHandlers(deps), ...deploymentHandlers(deps), ...versionHandlers(deps) };
  const jobs = { ...collectionHandlers(deps), ...statusHandlers(deps) };
  const [allocations, evaluations] = [new AllocationHandlers(deps), new EvaluationHandlers(deps)];
  const [deployments, nodes] = [new DeploymentHandlers(deps), new NodeHandlers(deps)];
  const [services, variables, volumes] = [
    new ServiceHandlers(deps),
    new VariableHandlers(deps),
    new VolumeHandlers(deps),
  ];
  const of = <Name extends string>(
    handlers: Record<Name, unknown>,
    name: Name,
    target: string,
    wakes: Case['wakes'],
  ): Case => {
    const [id = '', query = ''] = target.split('?');
    return {
      name: `${handlers.constructor.name}.${name} ${target}`,
      handle: (request) => (handlers[name] as Case['handle']).call(handlers, request),
      id,
      query,
      wakes,
    };
  };
  return [
    of(job, 'read', 'web', 'exact'),
    of(job, 'versions', 'web', [0]),
    of(job, 'evaluations', 'web', 'exact'),
    of(job, 'services', 'web', [0]),
    of(job, 'allocations', 'web', [0]),
    of(job, 'deployments', 'web', [0]),
    of(job, 'latestDeployment', 'web', [0]),
    of(job, 'summary', 'web', [0]),
    of(job, 'scaleStatus', 'web', [0]),
    of(jobs, 'list', '', [0, 1]),
    of(jobs, 'list', '?prefix=we', [0]),
    of(jobs, 'list', '?namespace=*', [0, 1, 2]),
    of(jobs, 'count', '', [0, 1]),
    of(jobs, 'listStatuses', '', [0, 1]),
    of(jobs, 'selectStatuses', '', [0]),
    of(allocations, 'read', '0a', 'exact'),
    of(allocations, 'list', '', 'exact'),
    of(allocations, 'list', '?prefix=0', 'exact'),
    of(allocations, 'list', '?filter=Job.Status == ""', [0, 1]),
    of(nodes, 'listAllocations', 'node-0', 'exact'),
    of(evaluations, 'read', '0a', 'exact'),
    of(evaluations, 'read', '0a?related=true', 'exact'),
    of(evaluations, 'list', '', 'exact'),
    of(evaluations, 'list', '?job=web', 'exact'),
    of(evaluations, 'count', '', [0, 1]),
    of(evaluations, 'allocations', '0a', 'exact'),
    of(deployments, 'read', '0a', 'exact'),
    of(deployments, 'list', '', 'exact'),
    of(deployments, 'allocations', '0a', [0]),
    of(services, 'read', 'web', 'exact'),
    of(services, 'read', 'web?namespace=*', 'exact'),
    of(services, 'list', '', [0, 1]),
    of(variables, 'list', '', 'exact'),
    of(variables, 'list', '?prefix=web/', 'exact'),
    of(variables, 'list', '?prefix=web/&namespace=*', 'exact'),
    of(volumes, 'read', '0a', 'exact'),
    of(volumes, 'list', '?type=host', 'exact'),
  ];
}

interface Answer {
  /** Without the indexes that repeat the header. */
  readonly content: string;
  /** Absent for errors. */
  readonly index?: number;
}

function withoutHeaderIndex(this: object, key: string, value: unknown): unknown {
  return key === 'Index' || (key === 'ModifyIndex' && 'Summary' in this) ? undefined : value;
}

async function ask({ handle, id, query: text }: Case, index: number): Promise<Answer> {
  const query = new Query(text);
  const paging = {
    prefix: query.get('prefix'),
    filter: query.get('filter'),
    nextToken: '',
    perPage: 0,
    reverse: false,
  };
  const request = {
    path: { id, path: id },
    query,
    common: { ...paging, stale: true, index: BigInt(index), waitMs: 0 },
    parameters: { taskStates: true, resources: false, meta: false, includeChildren: false },
    signal: new AbortController().signal,
    body: async () => Buffer.from(JSON.stringify({ Jobs: [{ ID: WEB.id, Namespace: WEB.namespace }] })),
    caller: async () => ({ acl: MANAGEMENT_ACL }),
    permissions: async () => MANAGEMENT_ACL,
    authorize: async () => undefined,
  } satisfies Partial<Record<keyof ApiRequest, unknown>>;
  try {
    const reply = (await handle(request as never)) as Reply;
    const body =
      reply.kind === 'bytes'
        ? Buffer.from(reply.body).toString()
        : encodeJson((reply as Extract<Reply, { kind: 'json' }>).value);
    const content = JSON.stringify(JSON.parse(body), withoutHeaderIndex);
    return { content, index: Number(reply.headers?.['X-Nomad-Index']) };
  } catch (error) {
    if (!isSteppeError(error)) throw error;
    return { content: error.code };
  }
}

test('a blocking query returns when its answer changes, and not for other objects', async () => {
  const [clock, random] = [new SimClock(), new SeededRandom(Number(process.env['FUZZ_SEED'] ?? 1))];
  const deps = { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics };
  const state = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
  await state.start();
  // A table that was never written has the index 0, with which no query blocks.
  const other = { id: 'other', namespace: 'other', jobId: 'other', status: 'complete' };
  await state.transact((tx) => {
    tx.put(JOB_VERSIONS, {
      ...JOB_WIRE.decode({ Type: 'service', TaskGroups: GROUPS }, 'Job'),
      ...other,
      version: 0,
    });
    tx.put(JOBS, { ...other, version: 0 });
    tx.put(EVALUATIONS, { ...EVALUATION_WIRE.empty, ...other });
    tx.put(DEPLOYMENTS, { ...DEPLOYMENT_WIRE.empty, ...other });
    tx.put(ALLOCATIONS, {
      ...ALLOCATION_WIRE.empty,
      ...other,
      nodeId: 'other',
      desiredStatus: 'run',
      jobModifyIndex: 0,
    });
  });
  const leadership = { leader: () => undefined } as Leadership;
  const cases = casesFor(state, new StateReads({ leadership, state, clock, random }));
  const waitBeyond = state.waitBeyond.bind(state);
  const answers = () => Promise.all(cases.map((each) => ask(each, 0)));
  const neverChanged = new Set(cases.map(({ name }) => name));

  let before = await answers();
  for (let step = 0; step < 400; step += 1) {
    // Ends only the waits: an aborted request may get no reply.
    const abort = new AbortController();
    const waits: Promise<boolean>[] = [];
    const blocked: Promise<Answer>[] = [];
    for (const [at, each] of cases.entries()) {
      await new Promise<void>((resolve) => {
        state.waitBeyond = (targets, index, options) => {
          resolve();
          return (waits[at] = waitBeyond(targets, index, { ...options, signal: abort.signal }));
        };
        blocked.push(ask(each, before[at]?.index ?? state.index));
      });
    }
    const position = Math.max(0, Math.floor(random.next() * 5) - 2);
    await state.transact((tx) => write(tx, random, position));
    abort.abort();
    const [woken, after] = await Promise.all([Promise.all(waits), Promise.all(blocked)]);

    const faults = cases.flatMap(({ name, wakes }, at) => {
      const [old, now] = [before[at], after[at]] as [Answer, Answer];
      const hasChanged = old.content !== now.content;
      if (hasChanged) neverChanged.delete(name);
      const mayWake = hasChanged || (wakes !== 'exact' && wakes.includes(position));
      const rise = (now.index ?? Number.NaN) - (old.index ?? Number.NaN);
      const checks = {
        'missed a change': hasChanged && woken[at] !== true,
        'woke in vain': !mayWake && woken[at] === true,
        'kept its index': hasChanged && rise === 0,
        'lowered its index': rise < 0,
        'has the index 0': now.index === 0,
      };
      return Object.entries(checks).flatMap(([fault, isTrue]) => (isTrue ? [`step ${step}: ${name} ${fault}`] : []));
    });
    expect(faults).toEqual([]);
    expect(await answers()).toEqual(after);
    before = after;
  }
  expect([...neverChanged]).toEqual([]);
});
