// Private ports, and nodes that cannot enforce them. Like the rare inputs, they are added to a finished history.
import type { SeededRandom } from '@steppe/runtime/simulation';
import type { Step } from './history.js';

export const withPrivatePorts = (steps: readonly Step[], random: SeededRandom): readonly Step[] =>
  steps.flatMap((step): readonly Step[] => {
    if (step.do === 'run' && ['a', 'b'].includes(step.job))
      return [{ ...step, with: { port: 'dynamic', ...step.with, closesPort: true } }];
    if (step.do !== 'wait' || random.next() < 0.6) return [step];
    return [
      { do: 'configure', node: random.next() < 0.5 ? 'n1' : 'n2', with: { lacksFilter: random.next() < 0.6 } },
      step,
    ];
  });
