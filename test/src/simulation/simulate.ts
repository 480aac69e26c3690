import type { Allocation, Plan } from '@steppe/domain';
import type { CsiCall } from '@steppe/domain/csi/internal';
import { jobVersions } from '@steppe/region/internal';
import type { LogFields, Timer } from '@steppe/runtime';
import { EVALUATIONS, type Commit, type StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, CSI_VOLUMES } from '@steppe/state/internal';
import {
  branchesOf,
  CLAIM_JUDGED,
  OUTCOME_JUDGED,
  PLAN_JUDGED,
  HINDERED,
  UNWRITTEN_SEEN,
  PLAN_REJECTED,
} from './branches.js';
import { PLUGIN } from './csi/volume-uses.js';
import type { History, Step } from './history.js';
import { isBatch } from './job-file.js';
import type { ModelNode } from './model-node.js';
import type { Claim, QueuedReply } from './network.js';
import { Operator } from './operator.js';
import { checkCall, checkClaim } from './promises/claims.js';
import { checkCollected, checkForcedCollection } from './promises/collection.js';
import { checkCommit } from './promises/commits.js';
import { checkVolumeSafety } from './promises/csi-volumes.js';
import { checkPromoted, checkRefusedPromotion } from './promises/deployments.js';
import { Forks } from './promises/forks.js';
import { expectThat, Ledger, LULL_MS, PLAN_AGE_MS, Violation, type View } from './promises/ledger.js';
import { checkLog, type LogLevel } from './promises/logs.js';
import { recordRejection } from './promises/nodes.js';
import { checkProcessing } from './promises/outcomes.js';
import { checkPlan, checkPlanRejection } from './promises/plans.js';
import { checkPromptness } from './promises/promptness.js';
import { checkBounds, checkRest, RETENTION_MS } from './promises/rest.js';
import { checkQueued, checkRestarts, isHalted } from './promises/restarts.js';
import { Region, type RegionObserver } from './region.js';
import { deploymentOf, isLive, jobIn, jobsIn, keyOf, label } from './rows.js';
import { STORAGE_FAULT } from './storage.js';
import { HOUR, MINUTE, SECOND } from './time.js';
import { describeChange } from './trace.js';
import type { Sight } from './watched-attempts.js';
import type { Processing } from './watched-backend.js';

export interface Outcome {
  readonly violation: Violation | undefined;
  readonly simulatedMs: number;
  /** Accepted steps, branches, and reasons for which a job lacked something at rest. */
  readonly reached: ReadonlySet<string>;
  /** The steps and their effects, if asked for. */
  readonly trace: readonly string[];
}

interface RunOptions {
  readonly isTraced?: boolean;
  readonly onCommit?: (commit: Commit) => void;
}

/** Longer than a disconnect window, a reschedule delay and a progress deadline in a row. */
const SETTLE_MS = 3 * HOUR;
/** Longer than a late report and its answer. */
const QUIET_MS = 100 * SECOND;
const MAX_COMMITS_PER_HOUR = 3_000;

/** Runs a history, leaves the region alone for a day, and then stops all jobs. Ends at the first broken promise. */
export async function simulate({ seed, steps }: History, options: RunOptions = {}): Promise<Outcome> {
  const run = new Run(seed, options);
  const violation = await run
    .perform(steps)
    .then(() => run.forks.check(run.region))
    .then(
      () => undefined,
      (error: unknown) =>
        error instanceof Violation ? error : new Violation('nothing throws', (error as Error).stack ?? ''),
    );
  return { violation, simulatedMs: run.region.time.clock.monotonic(), reached: run.reached, trace: run.trace };
}

class Run implements RegionObserver {
  readonly region: Region;
  readonly reached = new Set<string>();
  readonly trace: string[] = [];
  readonly forks: Forks;
  readonly #ledger = new Ledger();
  readonly #operator: Operator;
  readonly #options: RunOptions;
  #lull: Timer | undefined;
  #commits = { hour: 0, count: 0 };

  constructor(seed: number, options: RunOptions) {
    this.region = new Region(seed, this);
    this.forks = new Forks(seed);
    this.#operator = new Operator(this.region);
    this.#options = options;
  }

  async perform(steps: readonly Step[]): Promise<void> {
    const { region } = this;
    await region.start();
    for (const step of steps) {
      if (step.do === 'settle') await this.#settle(SETTLE_MS);
      else if (step.do === 'end-early') continue;
      else if (await this.#step(step)) this.reached.add(`step: ${step.do}`);
    }
    region.mishaps.clear();
    await this.#settle(SETTLE_MS);
    const endsEarly = steps.some((step) => step.do === 'end-early');
    if (!endsEarly) {
      await this.#settle(RETENTION_MS);
      checkBounds(this.#view);
    }
    await this.#probe(async () => {
      await this.#step({ do: 'gc' });
      await this.#step({ do: 'wait', seconds: 10 });
      checkCollected(this.#view, this.#ledger.forcedGcAtMs - MINUTE);
      await this.#step({ do: 'new-leader', seconds: 0 });
    });
    if (endsEarly) return;
    // The plugin stays, to release the volumes of the others.
    for (const { id } of jobsIn(region.state)) if (id !== PLUGIN) await this.#step({ do: 'stop', job: id });
    await this.#settle(RETENTION_MS + HOUR);
    checkBounds(this.#view);
  }

  didCommit(commit: Commit, before: StateSnapshot): void {
    const view = this.#view;
    for (const mutation of commit.mutations) {
      for (const branch of branchesOf(mutation, view.state)) this.reached.add(`branch: ${branch}`);
      const change = this.#options.isTraced ? describeChange(mutation, before, view.state) : undefined;
      if (change !== undefined) this.#note(`  ${change}`);
    }
    const hour = Math.floor(this.region.nowMs / HOUR);
    this.#commits = { hour, count: hour === this.#commits.hour ? this.#commits.count + 1 : 1 };
    if (this.#commits.count > MAX_COMMITS_PER_HOUR)
      throw new Violation('evaluations come to rest', 'the servers write in a loop');
    checkCommit(view, commit, before);
    checkVolumeSafety(view);
    this.forks.didCommit(view.state);
    this.#options.onCommit?.(commit);
    this.#awaitLull(LULL_MS);
  }

  didSee({ unwritten, isHindered }: Sight): void {
    if (unwritten.length > 0) this.reached.add(`branch: ${isHindered ? HINDERED : UNWRITTEN_SEEN}`);
  }

  didPlan(plan: Plan, state: StateSnapshot, unwritten: readonly Allocation[]): void {
    this.reached.add(`branch: ${PLAN_JUDGED}`);
    checkPlan({ ...this.#view, state }, plan, unwritten);
  }

  didProcess(processing: Processing, state: StateSnapshot): void {
    this.reached.add(`branch: ${OUTCOME_JUDGED}`);
    checkProcessing({ ...this.#view, state }, processing);
  }

  didSync(node: ModelNode): void {
    this.forks.didSync(node, this.region.state);
  }

  didQueue(allocId: string, reply: QueuedReply): void {
    checkQueued(this.#view, allocId, reply);
  }

  didCall(call: CsiCall): void {
    checkCall(this.#view, call);
  }

  didActDeposed(action: string): void {
    // What was under way may still reach the storage, which refuses it.
    const isUnderWay = this.region.nowMs - this.region.deposedAtMs < LULL_MS || action.endsWith(CSI_VOLUMES.name);
    expectThat(isUnderWay, 'a server that does not lead changes nothing', action);
  }

  didClaim(claim: Claim): void {
    this.reached.add(`branch: ${CLAIM_JUDGED}`);
    expectThat(this.region.nowMs <= this.region.deposedAtMs, 'only the leader answers a claim', claim.allocId);
    checkClaim(this.#view, claim);
  }

  didUseStorage(event: string): void {
    this.#note(`  ${event}`);
    checkVolumeSafety(this.#view);
  }

  didLog(level: LogLevel, message: string, fields: LogFields = {}): void {
    checkLog(this.#view, level, message, fields);
    if (message !== 'plan for node rejected') return;
    this.reached.add(`branch: ${PLAN_REJECTED}`);
    this.#note(`  plan rejected by ${String(fields['node_id'])}: ${String(fields['reason'])}`);
    checkPlanRejection(this.#view, fields);
    recordRejection(this.#view, String(fields['node_id']));
  }

  get #view(): View {
    return { region: this.region, state: this.region.state, ledger: this.#ledger };
  }

  /** Checks ever more rarely while nothing is written, because deadlines pass meanwhile. */
  #awaitLull(ms: number): void {
    this.#lull?.cancel();
    this.#lull = this.region.time.clock.setTimer(ms, () => {
      checkPromptness(this.#view);
      this.#awaitLull(2 * ms);
    });
  }

  /** @returns whether the servers have accepted it */
  async #step(step: Step): Promise<boolean> {
    this.#note(JSON.stringify(step));
    this.#ledger.step = step;
    if (step.do === 'gc') this.#ledger.forcedGcAtMs = this.region.nowMs;
    if (step.do !== 'wait') this.#ledger.isGcUndisturbed = step.do === 'gc' && this.region.time.idleMs > MINUTE;
    const before = this.#view;
    const refusal = await this.#operator.perform(step);
    this.#ledger.step = undefined;
    if (step.do === 'enable' || step.do === 'purge-node') this.#ledger.enabledAtMs = this.region.nowMs;
    if (step.do === 'tag' && jobVersions(this.region.state, keyOf(step.job)).some(({ versionTag }) => versionTag))
      this.#ledger.tags.add(step.job);
    if (step.do === 'promote' && refusal !== undefined && refusal !== STORAGE_FAULT)
      checkRefusedPromotion([before, this.#view], step.job);
    if (step.do === 'promote-second-group' && refusal === undefined) {
      const job = jobIn(before.state, step.job);
      checkPromoted(this.#view, (job && deploymentOf(before.state, job)?.id) ?? '', 'aux');
    }
    if (step.do === 'gc') this.region.time.clock.setTimer(PLAN_AGE_MS, () => checkForcedCollection(this.#view));
    // Restarts without a slot write nothing, so no commit would show them.
    if (step.do === 'rotate-secret') this.region.time.clock.setTimer(2 * SECOND, () => checkRestarts(this.#view));
    if (refusal !== undefined && step.do === 'run' && !refusal.includes('node pool') && refusal !== STORAGE_FAULT)
      throw new Violation('valid jobs are accepted', refusal);
    if (refusal !== undefined) this.#note(`  refused: ${refusal.replaceAll(/\s+/g, ' ')}`);
    return refusal === undefined;
  }

  async #settle(ms: number): Promise<void> {
    this.#note(`left alone for ${ms / HOUR} hours`);
    await this.region.wait(ms);
    await this.#awaitQuiet();
    for (const reason of checkRest(this.#view)) this.reached.add(`at rest: ${reason}`);
    await this.#endHalts();
    await this.#probe();
  }

  /** Stops the jobs whose restarts have halted, because their nodes would keep asking for days. */
  async #endHalts(): Promise<void> {
    const halted = this.region.runningTasks.filter(({ allocation }) => isHalted(this.region.state, allocation));
    if (halted.length === 0) return;
    for (const job of new Set(halted.map(({ allocation }) => allocation.jobId))) await this.#step({ do: 'stop', job });
    await this.region.wait(SETTLE_MS);
    await this.#awaitQuiet();
    checkRest(this.#view);
  }

  /** Waits for a gap between the rounds of crash loops and periodic jobs. */
  async #awaitQuiet(): Promise<void> {
    const { region } = this;
    for (let minutes = 0; region.time.idleMs < QUIET_MS; minutes += 1) {
      if (minutes === 600) throw new Violation('evaluations come to rest', 'the servers keep writing');
      await region.wait(MINUTE);
    }
  }

  /** Takes steps that must be invisible, and evaluates every job. */
  async #probe(disturb?: () => Promise<void>): Promise<void> {
    const { region } = this;
    await this.#awaitQuiet();
    const before = region.state;
    const hasBatchWork = region.runningTasks.some(({ job }) => isBatch(job));
    const jobs = jobsIn(before).filter(({ stop }) => !stop);
    await disturb?.();
    for (const { id, type } of jobs) if (type !== 'sysbatch') await this.#step({ do: 'evaluate', job: id });
    await region.wait(10 * SECOND);
    const isDue = before.rows(EVALUATIONS).some(
      // `job eval` ends the backoff of a system job.
      ({ status, waitUntilMs, type }) =>
        status === 'pending' && (type === 'system' || waitUntilMs < region.nowMs + 10 * SECOND),
    );
    const hasLaunched = jobsIn(region.state).some(({ createIndex }) => createIndex > before.index);
    if (!hasBatchWork && !isDue && !hasLaunched) this.#compare(before);
    // These also run on nodes that have become available since, but must repeat nothing.
    for (const { id, type } of jobs) if (type === 'sysbatch') await this.#step({ do: 'evaluate', job: id });
  }

  #compare(before: StateSnapshot): void {
    const old = before.rows(ALLOCATIONS).filter(isLive);
    const now = this.region.state.rows(ALLOCATIONS).filter((each) => isLive(each) || each.createIndex > before.index);
    const changed = [...old, ...now]
      .filter(({ id }) => ![old, now].every((all) => all.some((each) => each.id === id)))
      .map(label);
    if (changed.length > 0) {
      throw new Violation(
        'garbage collection, a new leader and an extra evaluation change nothing',
        changed.join(', '),
      );
    }
  }

  #note(line: string): void {
    if (this.#options.isTraced)
      this.trace.push(`${(this.region.time.clock.monotonic() / SECOND).toFixed(2).padStart(9)} ${line}`);
  }
}
