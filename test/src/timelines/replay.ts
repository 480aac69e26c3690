import { expect } from '@jest/globals';
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { chosen, DIFFERENCES, expectedState, expectedWrites, type Difference } from './differences.js';
import { jobsOf, type RecordedStep, type RecordedTimeline } from './recorded-timeline.js';
import type { Stage } from './stage.js';
import { isAtRest, recordedState, visibleState, type VisibleState } from './visible-state.js';
import { coarseKinds, WriteLog, type WriteKind } from './write-kinds.js';

/** What happened between the recorded steps, by scenario and number of the step that follows. */
const PREPARATIONS: Readonly<
  Record<string, Readonly<Record<number, (stage: Stage, timeline: RecordedTimeline) => Promise<void>>>>
> = {
  'versions-kept': {
    3: async (stage, { steps }) => {
      const text = JSON.stringify(steps[0]?.body);
      for (let version = 1; version < 10; version += 1) {
        await stage.request('PUT', '/v1/jobs', JSON.parse(text.replace('{"V":"0"}', `{"V":"${version}"}`)));
      }
    },
  },
  'auto-revert-twice': { 2: async (stage) => stage.dropFlag() },
  'new-leader': { 4: async (stage) => stage.stopServer?.(60_000) },
  preemption: {
    5: async (stage) => {
      // Steppe retries blocked jobs once they may preempt, so the purge that Nomad got later comes first.
      await stage.request('DELETE', '/v1/job/preemption-high?purge=true', undefined);
      const PreemptionConfig = { SystemSchedulerEnabled: true, ServiceSchedulerEnabled: true };
      await stage.request('PUT', '/v1/operator/scheduler/configuration', { PreemptionConfig });
    },
  },
};

/** Result of a step. */
interface Outcome {
  /** `undefined` if they are not compared. */
  readonly writes: readonly WriteKind[] | undefined;
  /** What clients see then; `undefined` if it is not compared. */
  readonly state: Partial<VisibleState> | undefined;
}

/** Sends the requests of a timeline, and compares what follows with the recording. */
export class Replay {
  readonly #timeline: RecordedTimeline;
  readonly #stage: Stage;
  readonly #jobs: readonly string[];
  readonly #recorded = new WriteLog({ isCoarse: false });
  readonly #seen: WriteLog;
  /** Ids by their names in the recording, if they are neither of allocations nor of deployments. */
  readonly #others = new Map<string, string>();
  #commits = 0;
  /** Number of writes that belong to earlier steps. */
  #done = 0;

  constructor(timeline: RecordedTimeline, stage: Stage) {
    this.#timeline = timeline;
    this.#stage = stage;
    this.#jobs = jobsOf(timeline);
    this.#seen = new WriteLog({ isCoarse: !stage.isExact });
  }

  async run(): Promise<void> {
    const { scenario, steps } = this.#timeline;
    for (const [i, step] of steps.entries()) {
      await PREPARATIONS[scenario]?.[i + 1]?.(this.#stage, this.#timeline);
      await this.#replay(step, i + 1);
    }
  }

  async #replay(step: RecordedStep, number: number): Promise<void> {
    const { scenario } = this.#timeline;
    const differences = DIFFERENCES.filter((each) => each.scenario === scenario && each.step === number);
    const expected = this.#expected(step, differences);
    const job = this.#jobOf(step);
    const [method = '', path = ''] = step.request.split(' ');
    if (path.startsWith('/')) {
      const reply = await this.#stage.request(method, this.#withIds(path), this.#bodyOf(step));
      const { isRefused = (step.status ?? 200) >= 400 } = reply;
      expect({ step: number, isRefused }).toEqual({ step: number, isRefused: (step.status ?? 200) >= 400 });
      this.#learn(step.reply, reply.json);
    }
    for (let passes = 1; ; passes += 1) {
      const writes = expected.writes && this.#writes().slice(this.#done);
      const isLast = passes > this.#stage.maxPasses;
      if (isLast || isDeepStrictEqual(writes, expected.writes)) {
        const state = expected.state && chosen(visibleState(await this.#stage.read(job)), differences);
        const outcome = { writes, state };
        if (isLast) expect({ step: number, ...outcome }).toEqual({ step: number, ...expected });
        if (isLast || isDeepStrictEqual(outcome, expected)) break;
      }
      await this.#stage.pass();
    }
    this.#done = this.#writes().length;
  }

  #expected({ request, writes, after }: RecordedStep, differences: readonly Difference[]): Outcome {
    const log = this.#recorded;
    const before = log.kinds.length;
    log.addRecorded(writes ?? []);
    const isRead = request.startsWith('GET ');
    const kinds = isRead ? undefined : writes && expectedWrites(log.kinds.slice(before), differences);
    const state = after && recordedState(after, (id) => log.objects.allocation(id)?.name ?? id);
    const isLasting = state !== undefined && (this.#stage.isExact || isAtRest(state));
    return {
      writes: kinds && (this.#stage.isExact ? kinds : coarseKinds(kinds)),
      state: isLasting ? expectedState(state, differences) : undefined,
    };
  }

  /** All writes so far. */
  #writes(): readonly WriteKind[] {
    const { commits } = this.#stage;
    for (; this.#commits < commits.length; this.#commits += 1) {
      this.#seen.addEvents((commits[this.#commits] ?? []).filter((event) => this.#isOurs(event.Payload)));
    }
    return this.#seen.kinds;
  }

  /** Whether an event is about a job of the timeline or a child of one. */
  #isOurs(payload: object): boolean {
    const [row] = Object.values(payload) as readonly Readonly<Record<string, unknown>>[];
    const id = String(row?.['JobID'] ?? row?.['ID']);
    return this.#jobs.some((job) => id === job || id.startsWith(`${job}/`));
  }

  /** The job whose state follows a step. */
  #jobOf({ request, body, after }: RecordedStep): string {
    const [deployment] = (after?.['deployments'] ?? []) as readonly Readonly<Record<string, string>>[];
    const given = (body?.['Job'] as Readonly<Record<string, string>> | undefined)?.['ID'];
    const named = /\/v1\/job\/([^/?]+)/.exec(request)?.[1];
    return deployment?.['job'] ?? given ?? named ?? this.#jobs[0] ?? '';
  }

  #bodyOf({ body }: RecordedStep): unknown {
    if (body === undefined) return undefined;
    const text = JSON.stringify(body).replaceAll(/"([ad]\d+)"/g, (_, id: string) => JSON.stringify(this.#idOf(id)));
    return JSON.parse(text, (_, value: unknown) => (isShellTask(value) ? simulated(value) : value));
  }

  #withIds(path: string): string {
    return path
      .replace('<uuid>', () => randomUUID())
      .replace(/<(\w+)>/, (_, node: string) => this.#stage.nodeId(node))
      .replaceAll(/(?<=\/)[adx]\d+\b/g, (id) => this.#idOf(id));
  }

  #idOf(recorded: string): string {
    const ordinal = this.#recorded.objects.deployments.indexOf(recorded);
    const allocation = this.#recorded.objects.allocation(recorded);
    const id = allocation === undefined ? this.#seen.objects.deployments[ordinal] : this.#seen.objects.idOf(allocation);
    return id ?? this.#others.get(recorded) ?? recorded;
  }

  /** Learns the ids of listed objects. */
  #learn(recorded: unknown, replied: unknown): void {
    if (!Array.isArray(recorded) || !Array.isArray(replied)) return;
    for (const [i, { ID }] of (recorded as readonly { readonly ID: string }[]).entries()) {
      this.#others.set(ID, (replied as readonly { readonly ID: string }[])[i]?.ID ?? '');
    }
  }
}

interface TaskBody {
  readonly Driver: string;
  readonly Config: { readonly args: readonly string[] };
}

const isShellTask = (value: unknown): value is TaskBody => (value as TaskBody | null)?.Driver === 'raw_exec';

/** What a task of the recordings that runs a shell looks like for {@link MockDriver}. */
const simulated = (task: TaskBody): object => ({
  ...task,
  Driver: 'mock_driver',
  Config: JSON.stringify(task.Config.args).includes('/srv/flag')
    ? { run_for: '1h', needs_flag: true }
    : { run_for: '10ms' },
});
