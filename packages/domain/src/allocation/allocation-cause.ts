import type { Allocation } from './allocation.js';
import { CHECK_PASSING, checkOf, failingCheckText, openCheckEvents, type FailingCheck } from './check-events.js';
import { hasDisconnectStop } from './disconnect-stop.js';
import type { TaskEvent, TaskState } from './task-state.js';

type CauseKind =
  | 'exit'
  | 'oom'
  | 'check'
  | 'missing'
  | 'template'
  | 'artifact'
  | 'driver'
  | 'config'
  | 'setup'
  | 'timeout'
  | 'lost'
  | 'unhealthy';

/** Why an allocation does not run as it should. */
export interface AllocationCause {
  readonly kind: CauseKind;
  /** The reason without any quoted output, so it contains no secret. */
  readonly summary: string;
  /** The message of a task, driver, template or plugin that the reason quotes, or an empty string. */
  readonly output: string;
  /** Empty if the cause concerns the whole allocation. */
  readonly task: string;
  /** One line of bounded length. Jobs and nodes choose parts of it, so escape it for display. */
  readonly reason: string;
  /** Whether the task has run, so that its output may say more. */
  readonly logsHelp: boolean;
  readonly check?: FailingCheck;
}

/** The fields of an allocation from which its cause follows. */
export type CauseSource = Pick<
  Allocation,
  'clientStatus' | 'clientDescription' | 'desiredStatus' | 'jobVersion' | 'taskStates'
> & {
  readonly deploymentStatus?: { readonly healthy?: boolean | undefined; readonly timestampMs: number } | undefined;
  /** For the memory limit. */
  readonly allocatedResources?: Allocation['allocatedResources'];
};

/** A restarted task has recovered once it has run for this long, or has become healthy. */
export const RECOVERY_MS = 60_000;
const MAX_REASON_LENGTH = 500;
/** In the description of an allocation that its time limit has ended. */
export const TIME_LIMIT = 'max_run_duration';

type Finding = Pick<AllocationCause, 'kind' | 'reason' | 'summary' | 'output' | 'check'>;

/** The summaries of the causes whose reason is a message from the node, which may contain a secret. */
const SUMMARIES = {
  check: 'A health check fails',
  missing: 'It waits for a value, a secret or a volume',
  template: 'A template cannot be rendered',
  artifact: 'An artifact cannot be downloaded',
  driver: 'Its driver cannot start it',
  config: 'Its configuration is invalid',
  setup: 'It cannot be set up',
  timeout: `It has exceeded its time limit, ${TIME_LIMIT}`,
  unhealthy: 'It has not become healthy',
} satisfies Partial<Record<CauseKind, string>>;
type QuotedKind = keyof typeof SUMMARIES;

const ownFinding = (kind: CauseKind, reason: string): Finding => ({ kind, reason, summary: reason, output: '' });
const quotedFinding = (kind: QuotedKind, output: string): Finding => ({
  kind,
  reason: output,
  summary: SUMMARIES[kind],
  output,
});

/**
 * The cause of an allocation's failure, restarts or wait; `undefined` if nothing is wrong. A stopped allocation keeps the cause
 * that it had at its end.
 */
export function allocationCause(allocation: CauseSource, nowMs: number): AllocationCause | undefined {
  const { clientStatus, clientDescription, desiredStatus, deploymentStatus, taskStates } = allocation;
  if (clientStatus === 'lost') {
    const reason = hasDisconnectStop(allocation) ? 'The node had lost contact with the servers' : 'The node is down';
    return causeOf(ownFinding('lost', reason));
  }
  if (clientStatus === 'unknown') return causeOf(ownFinding('lost', 'The node is disconnected'));
  // A failed task takes its siblings down, so it comes first.
  const tasks = Object.entries(taskStates).toSorted(([, a], [, b]) => Number(b.failed) - Number(a.failed));
  const isUnhealthy = deploymentStatus?.healthy === false;
  const ofTask = (search: (state: TaskState) => Finding | undefined): AllocationCause | undefined => {
    for (const [task, state] of tasks) {
      const found = search(withoutEndedWaits(state));
      if (found === undefined) continue;
      const finding = found.kind === 'oom' ? ownFinding('oom', oomText(allocation, task)) : found;
      return { ...causeOf(finding), task, logsHelp: state.startedAtMs > 0 && AFTER_START.has(found.kind) };
    }
    return undefined;
  };
  const cause =
    ofTask((state) => runFinding(state, allocation, nowMs)) ??
    ofTask(({ events }) => checkFinding(openCheckEvents(events, allocation.jobVersion).at(-1))) ??
    (isUnhealthy ? ofTask(({ events }) => healthFinding(events)) : undefined);
  if (cause !== undefined) return cause;
  if (clientStatus === 'failed') {
    const failed = ownFinding('setup', 'The allocation has failed');
    return causeOf(
      clientDescription === '' ? failed : { ...failed, reason: clientDescription, output: clientDescription },
    );
  }
  if (clientDescription.includes(TIME_LIMIT)) return causeOf(quotedFinding('timeout', clientDescription));
  // Allocations that are stopped before their health is decided are unhealthy too.
  if (isUnhealthy && desiredStatus === 'run') return causeOf(ownFinding('unhealthy', 'Marked as unhealthy'));
  return ofTask(staleFinding);
}

/**
 * The causes of the crashes that a new report on an allocation shows. A task has crashed if it has ended without a
 * request, or was restarted because its health check has failed.
 */
export function newCrashes(before: CauseSource, after: CauseSource): readonly AllocationCause[] {
  return Object.entries(after.taskStates).flatMap(([task, { events }]) => {
    const known = before.taskStates[task]?.events ?? [];
    return events.flatMap((event, at) => {
      const found = crashFinding(events, at);
      if (found === undefined) return [];
      const knownAt = known.findIndex(({ type, timeMs }) => type === event.type && timeMs === event.timeMs);
      // An exit with the code 0 is a crash only by the event after it. Any other known event was judged already, when
      // the list still had the request for it.
      if (knownAt >= 0 && (knownAt < known.length - 1 || crashFinding(known, knownAt) !== undefined)) return [];
      return { ...causeOf(found.kind === 'oom' ? ownFinding('oom', oomText(after, task)) : found), task };
    });
  });
}

function crashFinding(events: readonly TaskEvent[], at: number): Finding | undefined {
  const event = events[at] as TaskEvent;
  if (kindByText(event) === 'check') return eventFinding(event, undefined);
  return event.type === 'Terminated' && !wasRequested(events.slice(0, at))
    ? exitFinding(event, events[at + 1])
    : undefined;
}

/** Whether `max_run_duration` has ended an allocation. Its client status is `complete` all the same. */
export const hasTimedOut = ({ clientDescription, taskStates }: CauseSource): boolean =>
  clientDescription.includes(TIME_LIMIT) ||
  Object.values(taskStates).some(({ events }) => events.some((event) => kindByText(event) === 'timeout'));

const PLUGIN_UNHEALTHY = 'Plugin became unhealthy';
/** The type of the events about a wait, and that of the event which ends it. */
const WAITS = [
  ['Vault', 'Vault'],
  ['Volume', 'Volume'],
  [PLUGIN_UNHEALTHY, 'Plugin became healthy'],
] as const;

/** Drops the events about waits that are over: for a Vault token, a CSI volume or the health of a plugin. */
function withoutEndedWaits(state: TaskState): TaskState {
  let { events } = state;
  for (const [wait, ending] of WAITS) {
    const end = events.findLastIndex((event) => event.type === ending && kindByText(event) === undefined);
    if (end >= 0) events = events.filter(({ type }, at) => type !== wait || at > end);
  }
  return events === state.events ? state : { ...state, events };
}

/** Bounds the texts of a finding, and attributes it to the whole allocation. */
const causeOf = (finding: Finding): AllocationCause => ({
  ...finding,
  task: '',
  reason: bounded(finding.reason),
  summary: bounded(finding.summary),
  output: bounded(finding.output),
  logsHelp: false,
});

function bounded(text: string): string {
  const line = text.slice(0, 2 * MAX_REASON_LENGTH).replaceAll(/\s+/g, ' ');
  return (line.length > MAX_REASON_LENGTH ? `${line.slice(0, MAX_REASON_LENGTH)}...` : line).trim();
}

function oomText({ allocatedResources }: CauseSource, task: string): string {
  const { memoryMb = 0, memoryMaxMb = 0 } = allocatedResources?.tasks[task]?.memory ?? {};
  const limitMb = memoryMaxMb < 0 ? 0 : Math.max(memoryMb, memoryMaxMb);
  return limitMb === 0 ? 'OOM Killed' : `OOM Killed at the memory limit of ${limitMb} MiB`;
}

/** Causes that arise while a task runs. A start resolves all others. */
const AFTER_START: ReadonlySet<CauseKind> = new Set(['exit', 'oom', 'check', 'timeout', 'unhealthy']);
/** Events after which an exit is expected. */
const STOP_REQUESTS = new Set([
  'Killing',
  'Restart Signaled',
  'Sibling Task Failed',
  'Leader Task Dead',
  'Main Tasks Dead',
]);
const START_FAILURES: ReadonlyMap<string, QuotedKind> = new Map([
  ['Driver Failure', 'driver'],
  ['Failed Validation', 'config'],
  ['Setup Failure', 'setup'],
  ['Failed Artifact Download', 'artifact'],
]);

/** The latest reason why a task has ended or cannot start, unless it has recovered. */
function runFinding(state: TaskState, allocation: CauseSource, nowMs: number): Finding | undefined {
  const { events } = state;
  let hasStartedSince = false;
  for (const [at, event] of [...events.entries()].toReversed()) {
    if (event.type === 'Started') {
      if (hasStartedSince || hasRecovered(state, allocation, nowMs)) return undefined;
      hasStartedSince = true;
    } else if (event.type === 'Terminated') {
      if (!wasRequested(events.slice(0, at))) return exitFinding(event, events[at + 1]);
    } else if (!isStale(state, event, at)) {
      const found = eventFinding(event, events[at + 1]);
      if (found !== undefined) return hasStartedSince && !AFTER_START.has(found.kind) ? undefined : found;
    }
  }
  return undefined;
}

/** Whether a value went missing while its task ran. The task keeps its files, and no event says that the value is back. */
function isStale({ state, events }: TaskState, event: TaskEvent, at: number): boolean {
  if (kindByText(event) !== 'missing') return false;
  const before = events.slice(0, at).findLast(({ type }) => ['Started', 'Terminated', 'Restarting'].includes(type));
  // Old events are dropped.
  return before === undefined ? state === 'running' : before.type === 'Started';
}

function staleFinding(state: TaskState): Finding | undefined {
  const { events } = state;
  const at = events.findLastIndex((event) => event.type === 'Started' || kindByText(event) === 'missing');
  const event = events[at];
  return event && state.state !== 'dead' && isStale(state, event, at)
    ? quotedFinding('missing', event.displayMessage)
    : undefined;
}

function hasRecovered(state: TaskState, { deploymentStatus }: CauseSource, nowMs: number): boolean {
  if (deploymentStatus?.healthy === true && deploymentStatus.timestampMs >= state.startedAtMs) return true;
  if (deploymentStatus?.healthy === false && deploymentStatus.timestampMs >= state.startedAtMs) {
    // Its restarts are why the allocation missed its deadline, unless a check has failed since.
    return state.events.some((event) => event.timeMs >= state.startedAtMs && checkOf(event) !== undefined);
  }
  // A start that is dated far in the future would otherwise stay recent until then.
  return (
    (state.state === 'dead' ? state.finishedAtMs - state.startedAtMs : Math.abs(nowMs - state.startedAtMs)) >=
    RECOVERY_MS
  );
}

/** A plugin that misses its `health_timeout` is stopped after a `Restarting` event. */
const wasRequested = (before: readonly TaskEvent[]): boolean =>
  (before.at(-1)?.type === 'Restarting' && before.at(-2)?.type === PLUGIN_UNHEALTHY) ||
  STOP_REQUESTS.has(before.findLast(({ type }) => type === 'Started' || STOP_REQUESTS.has(type))?.type ?? '');

/** Whether the event before this one has ended an attempt to run the task. */
const appliesPolicy = (next: TaskEvent | undefined): boolean =>
  next?.type === 'Restarting' || next?.type === 'Not Restarting';

function exitFinding({ details, displayMessage }: TaskEvent, next: TaskEvent | undefined): Finding | undefined {
  const { exit_code: code = '0', signal = '0', exit_message: message = '', oom_killed: oom } = details;
  const summary = `Exit Code: ${Number(code)}${signal === '0' ? '' : `, Signal: ${Number(signal)}`}`;
  if (code !== '0' || signal !== '0' || message !== '') {
    return { kind: oom === 'true' ? 'oom' : 'exit', reason: displayMessage, summary, output: message };
  }
  if (!appliesPolicy(next)) return undefined;
  const suffix = ', but the task must keep running';
  return { kind: 'exit', reason: displayMessage + suffix, summary: summary + suffix, output: '' };
}

function eventFinding(event: TaskEvent, next: TaskEvent | undefined): Finding | undefined {
  const { type, displayMessage: reason } = event;
  if (type === PLUGIN_UNHEALTHY) {
    const summary = 'The CSI plugin is unhealthy';
    return { kind: 'unhealthy', reason: `${summary}. ${reason}`, summary, output: reason };
  }
  const kind = START_FAILURES.get(type) ?? kindByText(event);
  if (kind === 'check') return checkFinding(event) ?? quotedFinding(kind, reason);
  if (kind !== undefined) return quotedFinding(kind, reason);
  // Hooks also report failures that do not keep the task from running.
  if (type !== 'Task hook failed' || !appliesPolicy(next)) return undefined;
  return quotedFinding(reason.startsWith('template:') ? 'template' : 'setup', reason);
}

/** For events whose type has several meanings. */
function kindByText({ type, displayMessage: text }: TaskEvent): QuotedKind | undefined {
  if (type === 'Secret' || (type === 'Template' && text.startsWith('Missing: '))) return 'missing';
  if (type === 'Vault' || type === 'Volume') return text.startsWith('Waiting ') ? 'missing' : undefined;
  if (type === 'Restart Signaled') return text.startsWith('healthcheck: ') ? 'check' : undefined;
  if (type !== 'Killing') return undefined;
  if (text.startsWith('Template ')) return 'template';
  if (text.startsWith('Vault: ')) return 'setup';
  return text.includes(TIME_LIMIT) ? 'timeout' : undefined;
}

function checkFinding(event: TaskEvent | undefined): Finding | undefined {
  const check = event && checkOf(event);
  if (check === undefined) return undefined;
  // The summary omits the names of the check and its service, because they can be interpolated from secrets.
  const summary = check.result === '' ? SUMMARIES.check : `${SUMMARIES.check}: ${check.result}`;
  return { kind: 'check', reason: failingCheckText(check), summary, output: '', check };
}

function healthFinding(events: readonly TaskEvent[]): Finding | undefined {
  const at = events.findLastIndex(({ type }) => type === 'Alloc Unhealthy');
  const [before, event] = [events[at - 1], events[at]];
  if (event === undefined) return undefined;
  const isBusy = before?.type === 'Driver' || before?.type === 'Downloading Artifacts';
  const reason = `${event.displayMessage}${isBusy ? ` (last event: ${before.displayMessage})` : ''}`;
  const { name, service } = checkOf(event) ?? {};
  const hasPassed = events
    .slice(at)
    .some(
      (later) => later.type === CHECK_PASSING && checkOf(later)?.name === name && checkOf(later)?.service === service,
    );
  return (hasPassed ? undefined : checkFinding(event)) ?? quotedFinding('unhealthy', reason);
}
