// The usual test environment, which also holds the switches of the mutants. It shortens the time limits, and ends a file at
// its first failure.
import SteppeEnvironment from '../jest/environment.mjs';

/** The state that Stryker's instrumented code reads and writes. Modules keep a reference to it, so all files share one object. */
export const switches = { currentTestId: 'file', mutantCoverage: { static: {}, perTest: {} } };

export default class MutationEnvironment extends SteppeEnvironment {
  constructor(config, context) {
    super(config, context);
    this.global.__stryker__ = switches;
    this.hasFailed = false;
    if (switches.waitMs !== undefined) this.global[Symbol.for('steppe.waitMs')] = switches.waitMs;
  }

  handleTestEvent(event, state) {
    super.handleTestEvent(event, state);
    if (event.name === 'setup' && switches.waitMs !== undefined) state.testTimeout = 2 * switches.waitMs;
    if (event.name === 'test_done' && event.test.errors.length > 0) this.hasFailed = true;
    if (event.name === 'test_start' && this.hasFailed) event.test.mode = 'skip';
  }
}
