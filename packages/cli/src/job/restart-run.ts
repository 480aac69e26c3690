import type { AllocationListStub, ApiClient } from '@steppe/api';
import { findActiveDeployment } from '@steppe/api/internal';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage, formatGoDuration, goQuote, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { setTimeout as wait } from 'node:timers/promises';
import { displayId } from '../format/cells.js';
import { formatTime } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { isYes } from '../shared/confirm.js';
import { Prompter } from '../shared/prompter.js';
import { PlacementFailed, type AllocRestarter } from './alloc-restart.js';
import type { JobKey } from './job-lookup.js';
import type { RestartOptions } from './restart-options.js';

/** A deployment of the job replaces its allocations, so they must not be restarted. */
class DeploymentActive extends Error {}

interface Run {
  readonly client: ApiClient;
  readonly io: CliIo;
  readonly job: JobKey;
  readonly restarter: AllocRestarter;
  readonly options: RestartOptions;
  readonly isVerbose: boolean;
  readonly signal: AbortSignal;
}

/** Restarts allocations in batches, optionally prompting between batches. */
export class RestartRun {
  readonly #run: Run;
  readonly #prompter: Prompter;
  readonly #errors: string[] = [];
  /** Nanoseconds between batches. */
  #wait: bigint | 'ask';

  constructor(run: Run) {
    this.#run = run;
    this.#prompter = new Prompter(run.io);
    this.#wait = run.options.batchWait;
  }

  /** @returns the exit code */
  async restart(allocs: readonly AllocationListStub[]): Promise<number> {
    const { io } = this.#run;
    this.#writeHeadline(`Restarting ${allocs.length} allocation${allocs.length === 1 ? '' : 's'}`);
    const isCanceled = await this.#restartAll(allocs).finally(() => this.#prompter.close());
    const isClean = this.#errors.length === 0;
    if (isCanceled) this.#writeHeadline('Job restart canceled');
    else this.#writeHeadline(`Job restart finished${isClean ? '' : ' with errors'}`);
    if (!isClean) io.writeError(`\n${errorList(this.#errors)}\n`);
    else if (!isCanceled) io.writeOut('\nJob restarted successfully!\n');
    return isClean ? 0 : 1;
  }

  /** @returns whether the user canceled */
  async #restartAll(allocs: readonly AllocationListStub[]): Promise<boolean> {
    const size = this.#run.options.batchSize(allocs.length);
    for (let start = 0; start < allocs.length; start += size) {
      const batch = allocs.slice(start, start + size);
      if (start > 0 && !(await this.#mayProceed())) return true;
      if (size > 1) this.#writeHeadline(`Restarting ${ordinal(start / size + 1)} batch of ${batch.length} allocations`);
      const isLast = start + size >= allocs.length;
      const problems = await this.#restartBatch(batch, isLast);
      this.#errors.push(...problems.map(errorMessage));
      if (problems.some((problem) => problem instanceof DeploymentActive)) return false;
      if (problems.some((problem) => problem.cause instanceof PlacementFailed)) {
        this.#writeHeadline('Stopping job restart due to unrecoverable error');
        return false;
      }
      if (problems.length === 0 || isLast || this.#run.options.onError === 'continue') continue;
      if (this.#run.options.onError === 'fail') {
        this.#writeHeadline('Stopping job restart due to error');
        return false;
      }
      this.#writeHeadline(errorList(problems.map(errorMessage)).replaceAll('\n', '\n    '));
      if (!isYes(await this.#ask('Ignore the errors above and proceed with the next batch? [y/N]'))) return true;
    }
    return false;
  }

  async #restartBatch(batch: readonly AllocationListStub[], isLast: boolean): Promise<readonly Error[]> {
    const { restarter, signal, isVerbose } = this.#run;
    const active = await this.#findActiveDeployment();
    if (active !== undefined) return [active];
    const results = await Promise.all(
      batch.map((alloc) =>
        restarter.restart(alloc, isLast).then(
          () => [],
          (error: unknown) => {
            signal.throwIfAborted();
            const what = `Error restarting allocation ${goQuote(displayId(alloc.ID, isVerbose))}`;
            return [new Error(`${what}: ${errorMessage(error)}`, { cause: error })];
          },
        ),
      ),
    );
    return results.flat();
  }

  async #findActiveDeployment(): Promise<DeploymentActive | undefined> {
    const { client, job, isVerbose } = this.#run;
    const active = await findActiveDeployment(client, job);
    return active === undefined
      ? undefined
      : new DeploymentActive(`Deployment ${goQuote(displayId(active.ID, isVerbose))} is ${goQuote(active.Status)}`);
  }

  /** Waits between two batches. @returns whether the next one may begin */
  async #mayProceed(): Promise<boolean> {
    const { io, signal } = this.#run;
    while (this.#wait === 'ask') {
      const answer = await this.#ask('Proceed with the next batch? [Y/n/<wait duration>]');
      if (answer === '' || isYes(answer)) return true;
      if (answer === undefined || /^no?$/i.test(answer)) return false;
      const chosen = waitIn(answer);
      if (chosen === undefined) {
        io.writeOut(`    Invalid answer ${goQuote(answer)}\n`);
        continue;
      }
      this.#writeHeadline(`Proceeding restarts with new wait time of ${formatGoDuration(chosen)}`);
      this.#wait = chosen;
    }
    if (this.#wait > 0n) {
      this.#writeHeadline(`Waiting ${formatGoDuration(this.#wait)} before restarting the next batch`);
      await wait(nanosecondsToMs(this.#wait), undefined, { signal });
    }
    return true;
  }

  async #ask(question: string): Promise<string | undefined> {
    const { io, signal } = this.#run;
    io.writeOut(`==> ${formatTime(Date.now() * 1e6)}: ${question} `);
    return abortable(this.#prompter.next(), signal);
  }

  #writeHeadline(text: string): void {
    this.#run.io.writeOut(`==> ${formatTime(Date.now() * 1e6)}: ${oneLine(text)}\n`);
  }
}

const errorList = (errors: readonly string[]): string =>
  `${errors.length} error${errors.length === 1 ? '' : 's'} occurred while restarting job:\n${errors.map((error) => `* ${error}`).join('\n')}`;

function waitIn(answer: string): bigint | undefined {
  try {
    const duration = parseGoDuration(answer);
    return duration < 0n ? undefined : duration;
  } catch {
    return undefined;
  }
}

/** `1st`, `2nd`, `11th`. */
function ordinal(count: number): string {
  const isTeen = Math.floor(count / 10) % 10 === 1;
  return `${count}${(isTeen ? undefined : ['th', 'st', 'nd', 'rd'][count % 10]) ?? 'th'}`;
}
