import { encodeNode, JOB_WIRE, type Job, type JobKey, type Node } from '@steppe/domain';
import { DEPLOYMENT_WIRE, encodeAllocation, EVALUATION_WIRE, redactEvaluation } from '@steppe/domain/internal';
import type { Phase, Startable } from '@steppe/runtime';
import { eachInSteps, runSync, SharedSteps, type Steps } from '@steppe/runtime/internal';
import {
  EVALUATIONS,
  JOB_VERSIONS,
  JOBS,
  type Commit,
  type JobRow,
  type Mutation,
  type RowIndexes,
  type StateReader,
  type StateStore,
  type Table,
} from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobVersionKey, NODES } from '@steppe/state/internal';
import { LRUCache } from '@steppe/values/internal';
import { readJob } from '../scheduling/job-rows.js';
import { DEFAULT_SOURCES } from './built-in-sources.js';
import type { EventSource } from './event-source.js';
import type { EventTopic, StateEvent } from './state-event.js';
import { EventTypeResolver } from './event-type-resolver.js';
import { lazyEvent } from './lazy-event.js';
import { isNew, writtenRows, writtenRowSteps } from './written-rows.js';

/** Limits of the commits whose events are cached. The newest one is always kept. */
const MAX_CACHED = { commits: 64, mutations: 8_192 };

/**
 * Converts commits to events. Watches the state, because some events contain more than their commit: the whole job when
 * its status changes, and the last content of a deleted object. These are missing for commits from before the start.
 */
export class StateEvents<Topic extends string = EventTopic> implements Startable {
  readonly name = 'state-events';
  readonly phase: Phase = 'storage';
  readonly #state: Pick<StateStore, 'snapshot' | 'onDidCommit'>;
  readonly #sources: readonly EventSource<EventTopic | Topic>[];
  /** The latest results, because several streams read each commit. */
  readonly #events = new LRUCache<Commit, SharedSteps<readonly StateEvent<EventTopic | Topic>[]>>({
    max: MAX_CACHED.commits,
    maxSize: MAX_CACHED.mutations,
    sizeCalculation: (_events, { mutations }) => Math.min(Math.max(mutations.length, 1), MAX_CACHED.mutations),
  });
  /** Each job after its commit, or before it if the commit deleted the job. */
  readonly #jobs = new WeakMap<Mutation, Job>();
  /** Nodes as they were before a commit. */
  readonly #nodes = new WeakMap<Mutation, Node>();
  readonly #deleted = new WeakMap<Mutation, StateEvent<EventTopic | Topic>>();
  /** Commits up to this index happened before the start. */
  #startIndex = 0;
  #unlisten: (() => void) | undefined;

  constructor(
    state: Pick<StateStore, 'snapshot' | 'onDidCommit'>,
    sources: readonly EventSource<EventTopic | Topic>[] = Object.values(DEFAULT_SOURCES),
  ) {
    this.#state = state;
    this.#sources = sources;
  }

  async start(): Promise<void> {
    let before = this.#state.snapshot();
    this.#startIndex = before.index;
    this.#unlisten = this.#state.onDidCommit((commit) => {
      const after = this.#state.snapshot();
      for (const mutation of commit?.mutations ?? []) this.#capture(mutation, before, after);
      before = after;
    });
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
  }

  of(commit: Commit): readonly StateEvent<EventTopic | Topic>[] {
    return runSync(this.stepsOf(commit));
  }

  /** {@link of} as a generator, which can be paused wherever it yields. */
  stepsOf(commit: Commit): Generator<undefined, readonly StateEvent<EventTopic | Topic>[], undefined> {
    const known = this.#events.get(commit);
    if (known !== undefined) return known.join();
    const events = new SharedSteps(this.#read(commit));
    this.#events.set(commit, events);
    return events.join();
  }

  /** Whether {@link of} has all events of a commit in these tables, which may not be so for one from before the start. */
  isComplete(commit: Commit, tables: ReadonlySet<string>): boolean {
    if (commit.index > this.#startIndex) return true;
    const mutations = commit.mutations.filter(({ table }) => tables.has(table));
    const deletes = mutations.filter(({ op }) => op === 'delete');
    if (deletes.some(({ table }) => this.#sources.some((source) => source.table === table))) return false;
    return writtenRows(JOBS, { ...commit, mutations }).every(({ row }) => this.#jobOf(row, commit) !== undefined);
  }

  #capture(mutation: Mutation, before: StateReader, after: StateReader): void {
    const { op, table, key } = mutation;
    for (const source of this.#sources) source.observe?.(mutation, before, after);
    if (table === JOBS.name) {
      const job = readJob(op === 'delete' ? before : after, keyOfJob(key));
      if (job !== undefined) this.#jobs.set(mutation, job);
    } else if (table === NODES.name) {
      const node = before.get(NODES, key);
      if (node !== undefined) this.#nodes.set(mutation, node);
    } else if (op === 'delete') {
      const event = this.#sources.find((each) => each.table === table)?.deleted(mutation, after.index, before);
      if (event !== undefined) this.#deleted.set(mutation, event);
    }
  }

  *#read(commit: Commit): Steps<readonly StateEvent<EventTopic | Topic>[]> {
    const versions = yield* this.#rows(JOB_VERSIONS, commit);
    const evaluations = yield* this.#rows(EVALUATIONS, commit);
    const allocations = yield* this.#rows(ALLOCATIONS, commit);
    const deployments = yield* this.#rows(DEPLOYMENTS, commit);
    const types = new EventTypeResolver(commit, { versions, evaluations, allocations, deployments });
    const Index = commit.index;
    const ofJob = (row: Record<'id' | 'namespace' | 'jobId', string>, deploymentId = '') => ({
      Key: row.id,
      Namespace: row.namespace,
      FilterKeys: [row.jobId, deploymentId].filter((key) => key !== ''),
      Index,
    });
    const events: StateEvent<EventTopic | Topic>[] = [];
    const add = (event: StateEvent<EventTopic | Topic> | undefined): void => {
      if (event !== undefined) events.push(event);
    };
    const jobs = yield* writtenRowSteps(JOBS, commit, this.#state.snapshot());
    const jobRows = new Map(jobs.map(({ mutation, row }) => [mutation, row]));
    yield* eachInSteps(commit.mutations, (mutation) => {
      if (mutation.table === JOBS.name) add(this.#jobEvent(commit, types, { mutation, row: jobRows.get(mutation) }));
    });
    yield* eachInSteps(evaluations, (row) => {
      const head = { Topic: 'Evaluation', Type: types.ofEvaluation(row), ...ofJob(row, row.deploymentId) } as const;
      add(lazyEvent(head, () => ({ Evaluation: EVALUATION_WIRE.encodeSparse(redactEvaluation(row)) })));
    });
    yield* eachInSteps(allocations, (row) => {
      const head = { Topic: 'Allocation', Type: types.ofAllocation(row), ...ofJob(row, row.deploymentId) } as const;
      add(lazyEvent(head, () => ({ Allocation: encodeAllocation(row) })));
    });
    yield* eachInSteps(deployments, (row) => {
      const head = { Topic: 'Deployment', Type: types.ofDeployment(row), ...ofJob(row) } as const;
      add(lazyEvent(head, () => ({ Deployment: DEPLOYMENT_WIRE.encode(row) })));
    });
    yield* eachInSteps(yield* writtenRowSteps(NODES, commit, this.#state.snapshot()), ({ mutation, row }) => {
      const Type = nodeEventType(this.#nodes.get(mutation), row);
      const head = { Topic: 'Node', Type, Key: row.id, Namespace: '', FilterKeys: null, Index } as const;
      add(lazyEvent(head, () => ({ Node: encodeNode(row) })));
    });
    for (const source of this.#sources) yield* eachInSteps(source.written(commit), add);
    yield* eachInSteps(commit.mutations, (mutation) => add(this.#deleted.get(mutation)));
    return events;
  }

  *#rows<Row extends RowIndexes>(table: Table<Row>, commit: Commit): Steps<readonly Row[]> {
    return (yield* writtenRowSteps(table, commit, this.#state.snapshot())).map(({ row }) => row);
  }

  /** @param change - without a row if the job is deleted */
  #jobEvent(
    commit: Commit,
    types: EventTypeResolver,
    { mutation, row }: { readonly mutation: Mutation; readonly row: JobRow | undefined },
  ): StateEvent | undefined {
    const Type = types.ofJob(mutation.key);
    if (Type === undefined) return undefined;
    const job = this.#jobs.get(mutation) ?? (row === undefined ? undefined : this.#jobOf(row, commit));
    const { id: Key, namespace: Namespace } = keyOfJob(mutation.key);
    const head = { Topic: 'Job', Type, Key, Namespace, FilterKeys: null, Index: commit.index } as const;
    if (row === undefined) {
      const last = () => (job === undefined ? { ID: Key, Namespace } : JOB_WIRE.encode(job));
      return lazyEvent(head, () => ({ Job: last(), Deleted: true }));
    }
    // The specification of an older commit may have been deleted since.
    return job === undefined ? undefined : lazyEvent(head, () => ({ Job: JOB_WIRE.encode(job) }));
  }

  /** The job of a commit from before the start. */
  #jobOf(row: JobRow, commit: Commit): Job | undefined {
    const key = jobVersionKey(row, row.version);
    const mutations = commit.mutations.filter((mutation) => mutation.key === key);
    const written = writtenRows(JOB_VERSIONS, { ...commit, mutations })[0]?.row;
    const version = written ?? this.#state.snapshot().get(JOB_VERSIONS, key);
    // A later job may have the same name.
    if (version === undefined || version.modifyIndex > commit.index) return undefined;
    const { status, createIndex, modifyIndex } = row;
    return { ...version, status, createIndex, modifyIndex, jobModifyIndex: version.modifyIndex };
  }
}

/** Splits a key of {@link JOBS}. */
function keyOfJob(key: string): JobKey {
  const slash = key.indexOf('/');
  return { namespace: key.slice(0, slash), id: key.slice(slash + 1) };
}

/** The event type of a node update. */
function nodeEventType(before: Node | undefined, node: Node): string {
  if (before === undefined) return isNew(node) ? 'NodeRegistration' : 'NodeStreamEvent';
  if (before.lastDrain?.updatedAtMs !== node.lastDrain?.updatedAtMs) return 'NodeDrain';
  if (before.schedulingEligibility !== node.schedulingEligibility) return 'NodeEligibility';
  if (before.lastAllocUpdateIndex !== node.lastAllocUpdateIndex) return 'AllocationUpdated';
  return before.status === node.status ? 'NodeRegistration' : 'NodeStreamEvent';
}

/** The events of a commit, in steps if their source has them. */
export function* eventsOf(events: EventsOfCommits, commit: Commit): Steps<readonly StateEvent<string>[]> {
  return events.stepsOf === undefined ? events.of(commit) : yield* events.stepsOf(commit);
}

export type EventsOfCommits = Pick<StateEvents<string>, 'of'> & Partial<Pick<StateEvents<string>, 'stepsOf'>>;
