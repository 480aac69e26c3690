import { expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import fc from 'fast-check';
import { evaluationOf } from '../testing/evaluation-of.js';
import { BlockedSet, type Blocked } from './blocked-set.js';

const name = fc.constantFrom('a', 'b', 'c');
const step = fc.record({
  kind: fc.constantFrom('set', 'set', 'set', 'job', 'node', 'class'),
  name,
  changes: fc.record({
    jobId: name,
    nodeId: name,
    type: fc.constantFrom('service', 'system'),
    classEligibility: fc.dictionary(name, fc.boolean()),
  }),
});

const placeOf = ({ jobId, type, nodeId }: Evaluation): string => (type === 'system' ? `${jobId} ${nodeId}` : jobId);
const idsOf = (all: Iterable<Blocked>): readonly string[] =>
  Array.from(all, ({ evaluation }) => evaluation.id).toSorted();

test('takes the same evaluations as a search of all', () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const set = new BlockedSet();
      const plain = new Map<string, Blocked>();
      const take = (matches: (evaluation: Evaluation) => boolean): readonly string[] =>
        idsOf([...plain].flatMap(([key, each]) => (matches(each.evaluation) && plain.delete(key) ? [each] : [])));
      for (const [at, { kind, name: value, changes }] of steps.entries()) {
        const evaluation = evaluationOf(`e${at}`, changes);
        if (kind === 'set') {
          set.set({ evaluation, token: '' });
          plain.set(placeOf(evaluation), { evaluation, token: '' });
        }
        const [taken, expected] = {
          set: () => [[], []] as const,
          job: () => [set.takeOfJob(evaluation), take(({ jobId }) => jobId === evaluation.jobId)] as const,
          node: () =>
            [set.takeOfNode(value), take(({ type, nodeId }) => type === 'system' && nodeId === value)] as const,
          class: () => [set.takeForClass(value), take((each) => each.classEligibility[value] !== false)] as const,
        }[kind]();
        expect([idsOf(taken), idsOf(set.values())]).toEqual([expected, idsOf(plain.values())]);
      }
    }),
  );
});

test('examines no evaluation when further nodes of a useless class change, or other jobs end', () => {
  const set = new BlockedSet();
  let reads = 0;
  const get = (target: Evaluation, key: keyof Evaluation): unknown => {
    reads += 1;
    return target[key];
  };
  for (let at = 0; at < 100; at += 1) {
    const evaluation = evaluationOf(`e${at}`, { jobId: `job${at}`, classEligibility: { small: false } });
    set.set({ evaluation: new Proxy(evaluation, { get }), token: '' });
  }
  set.takeForClass('small');
  reads = 0;
  const taken = [set.takeForClass('small'), set.takeOfNode('n1'), set.takeOfJob({ namespace: 'default', jobId: 'x' })];
  expect([taken.flat(), reads]).toEqual([[], 0]);
});
