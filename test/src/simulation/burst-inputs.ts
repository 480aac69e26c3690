// Small jobs that compete for the same room at the same moment, while their plans are slow or fail. They are added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';

const JOBS = ['rush-a', 'rush-b', 'rush-c', 'rush-d'];

export function withBursts(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const run = (job: string, at: number): Step => ({
    do: 'run',
    job,
    with: {
      type: at % 2 === 0 ? 'service' : 'batch',
      count: pick([1, 1, 2, 3]),
      memory: pick([300, 1_000, 2_500]),
      priority: pick([50, 50, 70]),
      stickyDisk: at === 2,
    },
  });
  const burst = (): readonly Step[] => [
    { do: pick(['delay-plan', 'delay-plan', 'delay-commit']) },
    ...JOBS.map(run),
    pick<Step>([{ do: pick(['stop', 'purge']), job: 'rush-a' }, { do: pick(['fail-commit', 'lose-commit-reply']) }]),
  ];
  const change = (): readonly Step[] =>
    pick([burst, () => [], () => JOBS.map((job): Step => ({ do: 'purge', job }))])();
  return steps.flatMap((step) => (step.do === 'wait' && step.seconds >= 10 ? [...change(), step] : [step]));
}
