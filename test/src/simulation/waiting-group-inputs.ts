// A job whose second group waits for the canaries of the first. It is added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';

export function withWaitingGroup(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const job = 'shop';
  const policy = { canary: 1, autoPromote: pick([true, false]), autoRevert: pick([true, false]) };
  const start: Step = { do: 'run', job, with: { ...policy, twoGroups: true, waitingCount: 2 } };
  const update = (release: number): Step => ({
    do: 'run',
    job,
    with: {
      release,
      behavior: pick(['works', 'works', 'unhealthy']),
      twoGroups: random.next() < 0.85,
      waitingCount: pick([0, 1, 2, 2, 3]),
    },
  });
  const change = (release: number): Step =>
    pick<Step>([
      update(release),
      { do: pick(['crash', 'stop-allocation']), job, nth: pick([0, 1, 2, 3]) },
      { do: pick(['promote', 'promote', 'promote', 'fail', 'pause', 'resume']), job },
    ]);
  const first = steps.findIndex((step) => step.do === 'wait');
  return steps.flatMap((step, at) => (step.do === 'wait' ? [at === first ? start : change(at), step] : [step]));
}
