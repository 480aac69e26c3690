import type { Clock } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import type { ProfileContribution, ProfileRequest } from '../profiler/profile-contribution.js';
import { ownTurn, runInSlices } from '../stack/run-in-slices.js';
import type { StackProfile, StackSample } from '../stack/stack-profile.js';
import { textRecords } from '../stack/text-records.js';
import { listActivities, type Activity, type ActivitySources } from './activities.js';
import { readWorkerStacks } from './thread-stacks.js';
import { resourceSampler } from './track-origins.js';

export interface GoroutineProfileDeps extends ActivitySources {
  readonly clock: Clock;
}

const UNTRACKED = 'not recorded: the origins of timers and sockets, which a program records with trackOrigins()';
const ESTIMATED = 'frequent timers and sockets are sampled, so their counts by origin are estimates';

/** The profile `goroutine`: the JavaScript threads, the background work, and the timers and sockets of the process. */
export class GoroutineProfile implements ProfileContribution {
  readonly name = 'goroutine';
  readonly #deps: GoroutineProfileDeps;
  #running: Promise<unknown> = Promise.resolve();
  #next: Promise<readonly Activity[]> | undefined;

  constructor(deps: GoroutineProfileDeps) {
    this.#deps = deps;
  }

  async collect({ debug, signal }: ProfileRequest): Promise<StackProfile | string> {
    const activities = await abortable(this.#shareNextList(), signal);
    await ownTurn();
    const comments = [
      ...(resourceSampler() === undefined ? [UNTRACKED] : []),
      ...(activities.some(({ isEstimate }) => isEstimate) ? [ESTIMATED] : []),
    ];
    // Readers of Go's text formats expect the entries first.
    const remarks = comments.map((comment) => `# ${comment}\n`).join('');
    if (debug >= 2) return `${activities.map(panicForm).join('\n')}${remarks && `\n${remarks}`}`;
    const samples = activities.map(sampleOf);
    if (debug === 1) {
      const total = activities.reduce((sum, { count }) => sum + count, 0);
      return `goroutine profile: total ${total}\n${textRecords(samples, ({ values }) => `${values[0]}`)}${remarks}`;
    }
    return {
      sampleTypes: [{ type: 'goroutine', unit: 'count' }],
      periodType: { type: 'goroutine', unit: 'count' },
      period: 1,
      timeMs: this.#deps.clock.now(),
      durationMs: 0,
      comments,
      samples,
    };
  }

  /** One list is made at a time, and all callers that arrive meanwhile share the next one. */
  #shareNextList(): Promise<readonly Activity[]> {
    if (this.#next !== undefined) return this.#next;
    const next = this.#running.then(async () => {
      this.#next = undefined;
      return runInSlices(listActivities(await readWorkerStacks(this.#deps.clock), this.#deps));
    });
    this.#running = next.then(
      () => undefined,
      () => undefined,
    );
    return (this.#next = next);
  }
}

const secondsOf = (ms: number): string => `${Math.round(ms / 1_000)}s`;

function sampleOf({ kind, state, count, stack, ageMs, labels }: Activity): StackSample {
  const age = ageMs === undefined ? {} : { age: secondsOf(ageMs) };
  return { stack, values: [count], labels: { kind, state, ...labels, ...age } };
}

/** Formats an activity the way Go prints a goroutine in a panic. */
function panicForm({ state, count, isEstimate, ageMs = 0, stack, labels }: Activity, index: number): string {
  const remarks = [
    state,
    ...(labels?.['callback'] === undefined ? [] : [`calls ${labels['callback']}`]),
    ...(ageMs >= 1_000 ? [secondsOf(ageMs)] : []),
    ...(count > 1 ? [`${isEstimate === true ? 'about ' : ''}${count} of them`] : []),
  ];
  const frames = stack.map(({ functionName, file, line }) => `${functionName}()\n\t${file}:${line} +0x0\n`);
  const thread = labels?.['thread'] === undefined ? '' : `on thread ${labels['thread']}\n`;
  return `goroutine ${index + 1} [${remarks.join(', ')}]:\n${frames.join('')}${thread}`;
}
