import type { Job, JobKey, Node } from '@steppe/domain';
import { DEPLOYMENT_WIRE, encodeAllocation, encodeNode, EVALUATION_WIRE, JOB_WIRE } from '@steppe/domain';
import type { Phase, Startable } from '@steppe/runtime';
import type { Commit, JobRow, Mutation, StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, EVALUATIONS, JOB_VERSIONS, JOBS, jobVersionKey, NODES } from '@steppe/state';
import { readJob } from '../scheduling/job-rows.js';
import { EVENT_SOURCES } from './built-in-sources.js';
import type { EventSource } from './event-source.js';
import type { EventTopic, StateEvent } from './state-event.js';
import { EventTypeResolver } from './event-type-resolver.js';
import { isNew, writtenRows } from './written-rows.js';

/** Number of commits whose events are cached. */
const MAX_RESULTS = 64;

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
  readonly #events = new Map<Commit, readonly StateEvent<EventTopic | Topic>[]>();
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
    sources: readonly EventSource<EventTopic | Topic>[] = Object.values(EVENT_SOURCES),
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
    const known = this.#events.get(commit);
    if (known !== undefined) return known;
    const events = this.#read(commit);
    this.#events.set(commit, events);
    const [oldest] = this.#events.keys();
    if (this.#events.size > MAX_RESULTS && oldest !== undefined) this.#events.delete(oldest);
    return events;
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

  #read(commit: Commit): readonly StateEvent<EventTopic | Topic>[] {
    const evaluations = writtenRows(EVALUATIONS, commit).map(({ row }) => row);
    const allocations = writtenRows(ALLOCATIONS, commit).map(({ row }) => row);
    const deployments = writtenRows(DEPLOYMENTS, commit).map(({ row }) => row);
    const types = new EventTypeResolver(commit, { evaluations, allocations, deployments });
    const Index = commit.index;
    const ofJob = ({ namespace, jobId, deploymentId }: Record<'namespace' | 'jobId' | 'deploymentId', string>) => ({
      Namespace: namespace,
      FilterKeys: [jobId, deploymentId].filter((key) => key !== ''),
      Index,
    });
    return [
      ...this.#jobEvents(commit, types),
      ...evaluations.map(
        (row): StateEvent => ({
          Topic: 'Evaluation',
          Type: types.ofEvaluation(row),
          Key: row.id,
          ...ofJob(row),
          Payload: { Evaluation: EVALUATION_WIRE.encodeSparse(row) },
        }),
      ),
      ...allocations.map(
        (row): StateEvent => ({
          Topic: 'Allocation',
          Type: types.ofAllocation(row),
          Key: row.id,
          ...ofJob(row),
          Payload: { Allocation: encodeAllocation(row) },
        }),
      ),
      ...deployments.map(
        (row): StateEvent => ({
          Topic: 'Deployment',
          Type: types.ofDeployment(row),
          Key: row.id,
          Namespace: row.namespace,
          FilterKeys: [row.jobId],
          Index,
          Payload: { Deployment: DEPLOYMENT_WIRE.encode(row) },
        }),
      ),
      ...this.#nodeEvents(commit),
      ...this.#sources.flatMap((each) => each.written(commit)),
      ...commit.mutations.flatMap((mutation) => this.#deleted.get(mutation) ?? []),
    ];
  }

  #jobEvents(commit: Commit, types: EventTypeResolver): readonly StateEvent[] {
    const common = { Topic: 'Job', FilterKeys: null, Index: commit.index } as const;
    const rows = new Map(writtenRows(JOBS, commit).map(({ mutation, row }) => [mutation, row]));
    return commit.mutations.flatMap((mutation): readonly StateEvent[] => {
      if (mutation.table !== JOBS.name) return [];
      const row = rows.get(mutation);
      const job = this.#jobs.get(mutation) ?? (row === undefined ? undefined : this.#jobOf(row, commit));
      const { id: Key, namespace: Namespace } = keyOfJob(mutation.key);
      const Type = types.ofJob(mutation.key);
      if (Type === undefined) return [];
      const event = { ...common, Type, Key, Namespace };
      if (row === undefined) {
        const last = job === undefined ? { ID: Key, Namespace } : JOB_WIRE.encode(job);
        return [{ ...event, Payload: { Job: last, Deleted: true } }];
      }
      // The specification of an older commit may have been deleted since.
      return job === undefined ? [] : [{ ...event, Payload: { Job: JOB_WIRE.encode(job) } }];
    });
  }

  /** The job of a commit from before the start. */
  #jobOf(row: JobRow, commit: Commit): Job | undefined {
    const key = jobVersionKey(row, row.version);
    const written = writtenRows(JOB_VERSIONS, commit).find(({ mutation }) => mutation.key === key)?.row;
    const version = written ?? this.#state.snapshot().get(JOB_VERSIONS, key);
    // A later job may have the same name.
    if (version === undefined || version.modifyIndex > commit.index) return undefined;
    const { status, createIndex, modifyIndex } = row;
    return { ...version, status, createIndex, modifyIndex, jobModifyIndex: version.modifyIndex };
  }

  #nodeEvents(commit: Commit): readonly StateEvent[] {
    return writtenRows(NODES, commit).map(({ mutation, row }) => ({
      Topic: 'Node',
      Type: nodeEventType(this.#nodes.get(mutation), row),
      Key: row.id,
      Namespace: '',
      FilterKeys: null,
      Index: commit.index,
      Payload: { Node: encodeNode(row) },
    }));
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
