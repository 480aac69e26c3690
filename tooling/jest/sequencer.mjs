import Sequencer from '@jest/test-sequencer';

/** The order of files, which keeps Jest's own order within each group. Files that match nothing take the place of `undefined`. */
const GROUPS = [
  // They profile the worker that runs them, which takes longer the more code it has loaded.
  /\/packages\/profiling\//,
  // The longest files, so that none of them runs alone at the end.
  /\/src\/(lifecycle\/|remedies\/|install\/|deploy\/|retention\/agents|upgrade\/stored-data|simulation\/|e2e\/(scheduling|example-shop|cluster|chaos|own-etcd))/,
  undefined,
];

const rank = ({ path }) => GROUPS.indexOf(GROUPS.find((group) => group?.test(path)));

/**
 * Files of one package share their modules, which are lost when a worker is replaced, so they run in a row. Those of `test/` take
 * longest, and come first.
 */
const packageOf = ({ context: { config } }) =>
  config.runtime === undefined || config.id.startsWith('test.') ? '' : config.id;

export default class GroupSequencer extends Sequencer {
  async sort(tests) {
    // `npm run test:changed` names the most relevant files first, because the others may not run before its deadline.
    if (process.env.STEPPE_TEST_DEADLINE !== undefined)
      return tests.toSorted((a, b) => process.argv.indexOf(a.path) - process.argv.indexOf(b.path));
    const sorted = await super.sort(tests);
    return sorted.toSorted((a, b) => rank(a) - rank(b) || packageOf(a).localeCompare(packageOf(b)));
  }
}
