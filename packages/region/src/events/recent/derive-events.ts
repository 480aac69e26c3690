import type { Deployment, JobKey, Node } from '@steppe/domain';
import { isCanarying, parseRollback } from '@steppe/domain/internal';
import { EVALUATIONS, JOB_VERSIONS, JOBS, type Commit, type JobRow, type StateReader } from '@steppe/state';
import { DEPLOYMENTS, jobKey, jobVersionKey, NODE_EVICTIONS, NODES, type NodeEviction } from '@steppe/state/internal';
import { MAX_EVENTS_PER_TOPIC, type RecentEvent } from './recent-event.js';

type Outcome = Pick<RecentEvent, 'level' | 'message' | 'timeMs'>;

interface Change {
  readonly before: StateReader;
  readonly after: StateReader;
  readonly nowMs: number;
}

const MAX_MESSAGE_LENGTH = 200;

export function* eventsOfCommit(commit: Commit, change: Change): Generator<RecentEvent> {
  const { before, after } = change;
  const deletedJobs: JobRow[] = [];
  for (const { table, key } of commit.mutations) {
    if (table === JOBS.name) {
      const [old, row] = [before.get(JOBS, key), after.get(JOBS, key)];
      if (row !== undefined && row.version !== old?.version) yield* ofJob(row, after);
      if (row === undefined && old !== undefined) deletedJobs.push(old);
    } else if (table === DEPLOYMENTS.name) {
      const deployment = after.get(DEPLOYMENTS, key);
      if (deployment !== undefined) yield ofDeployment(deployment);
    } else if (table === NODES.name) {
      const node = after.get(NODES, key);
      if (node !== undefined) yield* ofNode(node, before.get(NODES, key));
    } else if (table === NODE_EVICTIONS.name) {
      const eviction = after.get(NODE_EVICTIONS, key);
      if (eviction !== undefined) yield ofEviction(eviction);
    }
  }
  if (deletedJobs.length > 0) yield* ofPurges(deletedJobs, commit, change);
}

/** The events that the state still shows. They fill the gap that a power cut or a server's absence has left. */
export function* eventsOfState(state: StateReader): Generator<RecentEvent> {
  for (const row of newest(state.ordered(JOBS, 'modified', { reverse: true }))) yield* ofJob(row, state);
  for (const row of newest(state.ordered(DEPLOYMENTS, 'created', { reverse: true }))) yield ofDeployment(row);
  const nodes = state.rows(NODES).toSorted((a, b) => lastEventMs(b) - lastEventMs(a));
  for (const node of newest(nodes)) yield* ofNode(node, undefined);
  const evictions = state.rows(NODE_EVICTIONS).toSorted((a, b) => b.evictedAtMs - a.evictedAtMs);
  yield* newest(evictions).map(ofEviction);
}

const lastEventMs = ({ events }: Node): number => events.at(-1)?.timestampMs ?? 0;

function newest<Row>(rows: Iterable<Row>): readonly Row[] {
  const taken: Row[] = [];
  for (const row of rows) if (taken.push(row) === MAX_EVENTS_PER_TOPIC) break;
  return taken;
}

/** A version of a job has one event, from its submission to the end of its deployment. */
function jobEvent(
  { namespace, id, createIndex }: JobKey & { readonly createIndex: number },
  version: number | 'purged',
  index: number,
  outcome: Outcome,
): RecentEvent {
  return {
    key: `${namespace}/${id} ${createIndex} ${version}`,
    index,
    topic: 'Job',
    namespace,
    id,
    name: id,
    ...outcome,
  };
}

function ofJob(row: JobRow, state: StateReader): readonly RecentEvent[] {
  const job = state.get(JOB_VERSIONS, jobVersionKey(row, row.version));
  // The events of child jobs would push out everything else.
  if (job?.parentId !== '') return [];
  const message = job.stop ? 'Job stopped' : `Version ${row.version} submitted`;
  return [jobEvent(row, row.version, job.createIndex, { level: 'info', message, timeMs: job.submitTimeMs })];
}

/** Garbage collection deletes only dead jobs, and creates no evaluations. */
function ofPurges(rows: readonly JobRow[], commit: Commit, { before, after, nowMs }: Change): readonly RecentEvent[] {
  const evaluations = commit.mutations.flatMap(({ table, key }) =>
    table === EVALUATIONS.name ? (after.get(EVALUATIONS, key) ?? []) : [],
  );
  const evaluated = new Set(evaluations.map(({ namespace, jobId }) => jobKey({ namespace, id: jobId })));
  return rows
    .filter((row) => (row.status !== 'dead' || evaluated.has(jobKey(row))) && ofJob(row, before).length > 0)
    .map((row) => jobEvent(row, 'purged', commit.index, { level: 'info', message: 'Job purged', timeMs: nowMs }));
}

function ofDeployment(deployment: Deployment): RecentEvent {
  const { namespace, jobId, jobCreateIndex, jobVersion, modifyIndex } = deployment;
  return jobEvent(
    { namespace, id: jobId, createIndex: jobCreateIndex },
    jobVersion,
    modifyIndex,
    outcomeOf(deployment),
  );
}

function outcomeOf(deployment: Deployment): Outcome {
  const { status, statusDescription, jobVersion, createTimeMs, modifyTimeMs: timeMs } = deployment;
  if (status === 'successful') return { level: 'success', message: `Version ${jobVersion} deployed`, timeMs };
  if (status === 'failed') {
    const stable = parseRollback(statusDescription)?.version;
    const result = stable === undefined ? 'failed to deploy' : `failed, reverted to version ${stable}`;
    return { level: 'error', message: `Version ${jobVersion} ${result}`, timeMs };
  }
  const subject = `Deployment of version ${jobVersion}`;
  if (status === 'cancelled') return { level: 'info', message: `${subject} cancelled`, timeMs };
  if (status === 'paused') return { level: 'warning', message: `${subject} paused`, timeMs };
  return needsPromotion(deployment)
    ? { level: 'info', message: `Canaries of version ${jobVersion} became healthy`, timeMs }
    : { level: 'info', message: `${subject} started`, timeMs: createTimeMs };
}

function needsPromotion({ taskGroups }: Deployment): boolean {
  const groups = Object.values(taskGroups).filter(isCanarying);
  const isHealthy = groups.every(({ healthyAllocs, desiredCanaries }) => healthyAllocs >= desiredCanaries);
  return isHealthy && groups.some(({ autoPromote }) => !autoPromote);
}

function ofNode({ id, name, events }: Node, before: Node | undefined): readonly RecentEvent[] {
  return events
    .filter(
      ({ timestampMs, message }) =>
        !before?.events.some((old) => old.timestampMs === timestampMs && old.message === message),
    )
    .map(({ message: text, timestampMs: timeMs, createIndex: index }) => {
      const message = text.slice(0, MAX_MESSAGE_LENGTH);
      const key = `${id} ${timeMs} ${message}`;
      return { key, index, timeMs, topic: 'Node', namespace: '', id, name, level: levelOf(message), message };
    });
}

function ofEviction({ nodeId: id, name, evictedAtMs: timeMs, createIndex: index }: NodeEviction): RecentEvent {
  const message = 'Node evicted';
  return {
    key: `${id} ${timeMs} ${message}`,
    index,
    timeMs,
    topic: 'Node',
    namespace: '',
    id,
    name,
    level: 'warning',
    message,
  };
}

function levelOf(message: string): RecentEvent['level'] {
  if (message.includes('heartbeat missed')) return 'error';
  return /ineligible|drain strategy/.test(message) ? 'warning' : 'info';
}
