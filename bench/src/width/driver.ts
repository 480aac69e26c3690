import type { Outcome } from '../http-call.js';
import type { WideRegion } from './wide-region.js';

/** One use of a route or a command. */
export interface Driver {
  readonly name: string;
  /** What Nomad does in its place, if it lacks the route or the command. */
  readonly standIn: string | undefined;
  /** @param n - differs for each call */
  run(region: WideRegion, n: number): Promise<Outcome>;
}
