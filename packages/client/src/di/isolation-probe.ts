import { token } from '@steppe/runtime/di';
import type { IsolationGap } from '../isolation/isolation-gap.js';

/** The parts that `steppe doctor` asks for their fallbacks. */
export interface IsolationProbe {
  findGaps(): Promise<readonly IsolationGap[]>;
}
export const IsolationProbe = token<IsolationProbe>('@steppe/client/IsolationProbe');
