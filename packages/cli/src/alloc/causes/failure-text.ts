import type { ApiClient, Job, Task } from '@steppe/api';
import { isAppService, marksOf, splitStored } from '@steppe/domain/apps/internal';
import type { AllocationCause } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { constants } from 'node:os';
import { displayId } from '../../format/cells.js';
import { section } from '../../format/section.js';
import { inNamespace } from '../../shared/in-namespace.js';
import { checkLines, logLines, type Inquiry } from './evidence.js';
import type { Failure } from './failure.js';
import { remedies, variableRemedy } from './remedies.js';

/** How long the details of a failure may delay a command, milliseconds. */
const DETAILS_MS = 3_000;
/** Each cause costs up to four requests. */
const MAX_FAILURES = 5;

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly signal?: AbortSignal;
}

/** The section about failures; empty if there are none. Never rejects. */
export async function buildFailureSection(
  client: ApiClient,
  failures: readonly Failure[],
  options: DisplayOptions,
): Promise<string> {
  return failures.length === 0 ? '' : section('Failures', await buildFailureTexts(client, failures, options));
}

/** Describes the first failures, with what their nodes know about one allocation of each. Never rejects. */
export async function buildFailureTexts(
  client: ApiClient,
  failures: readonly Failure[],
  { isVerbose, signal: interrupt }: DisplayOptions,
): Promise<string> {
  const deadline = { clock: new SystemClock(), timeoutMs: DETAILS_MS, signals: [interrupt] };
  const texts = await withDeadline(deadline, (signal) =>
    Promise.all(
      failures
        .slice(0, MAX_FAILURES)
        .map((failure) => buildFailureText(failure, { client, alloc: failure.example, signal }, isVerbose)),
    ),
  );
  const more = failures.length - MAX_FAILURES;
  return [...texts, ...(more > 0 ? [`Other causes, not shown: ${more}`] : [])].join('\n');
}

async function buildFailureText(failure: Failure, inquiry: Inquiry, isVerbose: boolean): Promise<string> {
  const { cause, example, count } = failure;
  const [job, output, logs] = await Promise.all([
    needsTask(failure) ? fetchJob(inquiry) : undefined,
    cause.check === undefined ? [] : checkLines(inquiry, cause.check),
    cause.logsHelp ? logLines(inquiry, cause.task) : [],
  ]);
  const tasks = job?.TaskGroups?.find(({ Name }) => Name === example.TaskGroup)?.Tasks;
  const task = tasks?.find(({ Name }) => Name === cause.task);
  const group = goQuote(example.TaskGroup);
  const noun = task?.Lifecycle?.Hook === 'prestart' ? 'Prestart task' : 'Task';
  const subject = cause.task === '' ? `Group ${group}` : `${noun} ${goQuote(cause.task)} of group ${group}`;
  const which = `${count === 1 ? 'Allocation' : `${count} allocations, such as`} ${displayId(example.ID, isVerbose)}`;
  const details = [
    `${which} on node ${goQuote(example.NodeName ?? '')}, version ${example.JobVersion ?? 0} of job ${goQuote(example.JobID)}`,
    ...output,
    ...logs,
    ...remedies(cause, example.Namespace),
    ...(job === undefined ? [] : secretRemedy(cause, job, task, example.Namespace)),
  ];
  return [`${subject}: ${reasonOf(cause, task)}`, ...details.map((line) => `  ${line}`)].map(oneLine).join('\n');
}

const SECRET = /^Waiting for secret "([^"]*)": .*(?:not found$|it has no key)/;

/** Whether the specification of the task says more. A task that keeps others from starting may be a prestart task. */
function needsTask({ cause, example }: Failure): boolean {
  const isWaitedFor = Object.entries(example.TaskStates ?? {}).some(
    ([name, { Events }]) => name !== cause.task && !(Events ?? []).some(({ Type }) => Type === 'Started'),
  );
  return cause.task !== '' && (cause.kind === 'oom' || SECRET.test(cause.reason) || isWaitedFor);
}

/** The job version of the allocation; `undefined` if that cannot be read. */
async function fetchJob({ client, alloc, signal }: Inquiry): Promise<Job | undefined> {
  const whole = await client
    .get('/v1/allocation/{id}', { id: alloc.ID, ...inNamespace(alloc.Namespace) }, { signal })
    .catch(() => undefined);
  return whole?.Job ?? undefined;
}

function reasonOf({ kind, reason }: AllocationCause, task: Task | undefined): string {
  if (kind === 'exit') return reason.replace(/(?<=, Signal: )\d+/, withSignalName);
  if (kind !== 'oom') return reason;
  const { MemoryMB = 0, MemoryMaxMB = 0 } = task?.Resources ?? {};
  if (MemoryMB === 0) return reason;
  // Whether memory_max applies depends on the configuration of the scheduler.
  return `${reason} with memory = ${MemoryMB} MiB${MemoryMaxMB > 0 ? ` and memory_max = ${MemoryMaxMB} MiB` : ''}`;
}

/** The numbers of other signals differ between systems, and the node may run another one. */
const PORTABLE_SIGNALS = [
  'SIGHUP',
  'SIGINT',
  'SIGQUIT',
  'SIGILL',
  'SIGFPE',
  'SIGKILL',
  'SIGSEGV',
  'SIGTERM',
  'SIGABRT',
] as const;

function withSignalName(number: string): string {
  const name = PORTABLE_SIGNALS.find((each) => constants.signals[each] === Number(number));
  return name === undefined ? number : `${number} (${name})`;
}

function secretRemedy(
  { reason }: AllocationCause,
  job: Job,
  task: Task | undefined,
  namespace: string,
): readonly string[] {
  const name = SECRET.exec(reason)?.[1];
  const secret = task?.Secrets?.find(({ Name }) => Name === name);
  if (secret?.Provider !== 'nomad') return [];
  if (name === 'env' && Object.keys(splitStored(task?.Env).keys).length > 0) {
    return [
      isAppService(marksOf(job))
        ? 'Store the values again with: steppe deploy -env-file=FILE'
        : 'Store the values again, and copy the printed env block into the job file: steppe deploy -output -env-file=FILE',
    ];
  }
  if (!reason.endsWith('not found')) return [];
  const own = secret.Config?.['namespace'];
  return variableRemedy(secret.Path, typeof own === 'string' ? own : namespace);
}
