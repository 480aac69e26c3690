// An app, whose nodes are drained while it changes. It is added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';

export function withApp(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const job = 'site';
  const known = [...new Set(steps.flatMap((step) => (step.do === 'configure' ? step.node : [])))];
  const nodes = known.length < 2 ? [...known, 'spare'] : known;
  const start: readonly Step[] = [
    ...(known.length < 2 ? [{ do: 'configure', node: 'spare', with: {} } as const] : []),
    {
      do: 'run',
      job,
      with: {
        isApp: true,
        canary: 1,
        autoPromote: pick([true, true, false]),
        autoRevert: pick([true, false]),
        count: pick([1, 1, 2, 4]),
        memory: pick([200, 200, 1_500]),
        port: pick(['dynamic', 'dynamic', 'static']),
        hasCheck: true,
        shutdownDelay: 5,
      },
    },
  ];
  const change = (release: number): Step =>
    pick<Step>([
      { do: 'run', job, with: { release, behavior: pick(['works', 'works', 'works', 'unhealthy', 'crashes']) } },
      { do: 'scale', job, count: pick([0, 1, 1, 2, 3]) },
      { do: pick(['crash', 'crash', 'stop-allocation', 'restart-task']), job, nth: pick([0, 1, 2]) },
      { do: pick(['promote', 'promote', 'fail', 'pause', 'resume', 'stop', 'resubmit']), job },
      { do: pick(['enable', 'disconnect']), node: pick(nodes) },
      pick<Step>([{ do: 'gc' }, { do: 'new-leader', seconds: 1 }]),
    ]);
  const pause = (): Step => ({ do: 'wait', seconds: pick([0, 0.2, 2, 6, 30]) });
  const drain = (at: number): readonly Step[] => {
    const [node, other] = [pick(nodes), pick(nodes)];
    return [
      { do: 'reconnect', node: other },
      { do: 'enable', node: other },
      ...pick([[], [], [change(at), pause()]]),
      { do: 'drain', node, deadline: pick([0, 5, 600, 3_600, 3_600, -1]) },
      pause(),
      pick<Step>([change(at + 1_000), change(at + 1_000), { do: 'enable', node }, pause()]),
    ];
  };
  const first = steps.findIndex((step) => step.do === 'wait');
  return steps.flatMap((step, at) => (step.do === 'wait' ? [...(at === first ? start : drain(at)), step] : [step]));
}
