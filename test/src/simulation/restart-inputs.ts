// Planned restarts of agents, which are quick, slow, or never end. They are added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';

export function withAgentRestarts(steps: readonly Step[], random: SeededRandom): readonly Step[] {
  const pick = <const T>(choices: readonly T[]): T => choices[Math.floor(random.next() * choices.length)] as T;
  const nodes = steps.flatMap((step) => (step.do === 'configure' ? step.node : []));
  const restarting: string[] = [];
  const change = (): readonly Step[] => {
    const back = random.next() < 0.7 ? restarting.shift() : undefined;
    if (back !== undefined) return [{ do: 'reconnect', node: back }];
    const node = pick(nodes);
    restarting.push(node);
    return [
      { do: 'restart-agent', node },
      { do: 'wait', seconds: pick([2, 45, 45, 200]) },
    ];
  };
  return steps.flatMap((step) => (step.do === 'wait' && step.seconds >= 1 ? [step, ...change()] : [step]));
}
