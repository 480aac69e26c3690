// Takes the place of Jest's runner. A first pass without mutants finds out which test files reach which mutants. Each mutant then
// meets only those files, the quickest first, until one of them fails.
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../jest/bundle-stamps.mjs';
import { plan } from './plan.mjs';
import { TrialWorker } from './trial-worker.mjs';

const FIRST_PASS_TIMEOUT_MS = 300_000;
/** A test may wait for a condition as long as its whole file took in the first pass, plus this time. */
const EXTRA_WAIT_MS = 1_000;
/** A file hangs if it needs this many times that wait, plus the time in which a new process loads its modules. */
const SLOWDOWN = 3;
const LOADING_MS = 15_000;
/** A mutant is in an endless loop if it runs this many times as often as the original code. */
const HIT_FACTOR = 100;

export default class MutationRunner {
  supportsEventEmitters = true;
  #workers;
  /** By the path of the test file. */
  #baselines = new Map();
  /** The mutants that run while their module loads. They take effect only in a new process. */
  #staticMutants = new Set();

  constructor(globalConfig) {
    this.#workers = Array.from({ length: plan.workers }, () => new TrialWorker(globalConfig));
  }

  on() {
    return () => undefined;
  }

  async runTests(tests) {
    try {
      await this.#distribute(tests, (test, worker) => this.#measure(test, worker));
      const isStatic = ({ id }) => Number(this.#staticMutants.has(id));
      const mutants = plan.mutants.toSorted((a, b) => isStatic(a) - isStatic(b));
      await this.#distribute(mutants, async (mutant, worker) => {
        const result = { id: mutant.id, status: await this.#try(mutant, worker) };
        appendFileSync(plan.resultsFile, `${JSON.stringify(result)}\n`);
        process.stderr.write(result.status === 'killed' ? '.' : result.status[0].toUpperCase());
      });
    } finally {
      for (const worker of this.#workers) worker.stop();
    }
  }

  async #distribute(items, handle) {
    const queue = items.values();
    await Promise.all(
      this.#workers.map(async (worker) => {
        for (const item of queue) await handle(item, worker);
      }),
    );
  }

  async #measure(test, worker) {
    const start = performance.now();
    const { failure, hits, staticHits } = await worker.run(test, { timeoutMs: FIRST_PASS_TIMEOUT_MS });
    if (failure !== undefined) throw new Error(`${test.path} fails without any mutant:\n${failure}`);
    for (const id of Object.keys(staticHits)) this.#staticMutants.add(id);
    this.#baselines.set(test.path, { test, hits, durationMs: performance.now() - start });
  }

  /** @returns {Promise<'killed' | 'timeout' | 'survived' | 'uncovered'>} */
  async #try({ id, file }, worker) {
    const isStatic = this.#staticMutants.has(id);
    const baselines = this.#findBaselines(id, file, isStatic);
    if (baselines.length === 0) return 'uncovered';
    if (isStatic) worker.stop();
    for (const { test, hits, durationMs } of baselines) {
      const waitMs = durationMs + EXTRA_WAIT_MS;
      const timeoutMs = SLOWDOWN * waitMs + LOADING_MS;
      const hitLimit = HIT_FACTOR * ((hits[id] ?? 0) + HIT_FACTOR);
      const { failure, isTimeout } = await worker.run(test, { activeMutant: id, hitLimit, waitMs, timeoutMs });
      if (failure !== undefined) return isTimeout ? 'timeout' : 'killed';
    }
    return 'survived';
  }

  /** A static mutant can matter to every test that uses its file, although only the first one loads it. */
  #findBaselines(id, file, isStatic) {
    const ids = isStatic ? plan.mutants.filter((mutant) => mutant.file === file).map((mutant) => mutant.id) : [id];
    const reaching = [...this.#baselines.values()]
      .filter(({ hits }) => ids.some((each) => each in hits))
      .toSorted((a, b) => a.durationMs - b.durationMs);
    if (!isStatic || reaching.length > 0) return reaching;
    return plan.tests[file].map((path) => this.#baselines.get(join(ROOT, path)));
  }
}
