// Writes the results that the summary of `npm test` needs. Turbo restores the file when it replays a suite.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

export default class ResultsReporter {
  #file;

  constructor(_config, { file }) {
    this.#file = file;
  }

  onRunComplete(_contexts, run) {
    const testResults = run.testResults.map((result) => ({
      name: result.testFilePath,
      status: result.failureMessage ? 'failed' : 'passed',
      message: result.failureMessage ?? '',
      firstFailure: result.firstFailure,
      cpuSeconds: result.cpuSeconds,
      seconds: (result.perfStats.end - result.perfStats.start) / 1_000,
      assertionResults: result.testResults.map(({ status, title, ancestorTitles }) => ({
        status,
        title,
        ancestorTitles,
      })),
    }));
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, JSON.stringify({ testResults }));
  }
}
