// The ingress, and a job that wants its port or its room. Like the rare inputs, they are added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';
import { INGRESS } from './rows.js';

export function withIngress(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const type = pick(['system', 'service']);
  const rival = (): Step => ({
    do: 'run',
    job: 'rival',
    with: {
      type,
      priority: 100,
      port: pick(['static', 'shared', 'static-of-task', 'dynamic']),
      memory: pick([200, 900]),
    },
  });
  const start: readonly Step[] = [
    { do: 'host-ingress', node: 'n1' },
    { do: 'run', job: INGRESS, with: { priority: 80, port: 'static', volume: 'certificates' } },
  ];
  const change = (release: number): Step =>
    pick<Step>([
      rival(),
      { do: 'run', job: INGRESS, with: { release } },
      { do: pick(['crash', 'stop-allocation']), job: INGRESS, nth: 0 },
      { do: pick(['stop', 'purge', 'resubmit']), job: INGRESS },
    ]);
  const first = steps.findIndex((step) => step.do === 'wait');
  return steps.flatMap((step, at) => {
    if (at === first) return [...start, step, rival()];
    return step.do === 'wait' && pick([true, false]) ? [change(at), step] : [step];
  });
}
