import type { JobFile } from './job-file.js';

/** The settings of a machine. Absent ones have defaults, so that shrinking can remove them. */
export interface Machine {
  readonly datacenter?: string;
  readonly rack?: string;
  readonly memory?: number;
  readonly reservesPort?: boolean;
  readonly hasVolume?: boolean;
  /** Longest delay of its reports and of its view of the state, in seconds. */
  readonly lag?: number;
}

type JobCommand = 'stop' | 'purge' | 'resubmit' | 'evaluate' | 'force-reschedule' | 'launch' | 'rotate-secret';
type DeploymentCommand = 'promote' | 'fail' | 'pause' | 'resume';
type NodeCommand = 'enable' | 'disable' | 'purge-node' | 'disconnect' | 'reconnect';

/** A step is valid in every state, so any subset of a history is a history. Durations are in seconds. */
export type Step =
  | { readonly do: 'wait'; readonly seconds: number }
  /** Waits until the region is at rest, and checks the promises about that. */
  | { readonly do: 'settle' | 'gc' | 'enable-preemption' | 'slow-commits' }
  | { readonly do: 'new-leader'; readonly seconds?: number }
  /** Edits the job's file, and submits it. */
  | { readonly do: 'run'; readonly job: string; readonly with: JobFile }
  | { readonly do: 'scale'; readonly job: string; readonly count: number }
  | { readonly do: 'revert' | 'crash' | 'stop-allocation'; readonly job: string; readonly nth: number }
  | { readonly do: JobCommand | DeploymentCommand; readonly job: string }
  /** Adds a machine, or changes its settings. */
  | { readonly do: 'configure'; readonly node: string; readonly with: Machine }
  | { readonly do: 'drain'; readonly node: string; readonly deadline: number }
  | { readonly do: NodeCommand; readonly node: string };

export interface History {
  /** Decides ids, latencies and the scheduler's random choices. */
  readonly seed: number;
  readonly steps: readonly Step[];
}

/** JSON Lines: the seed, then one step in each line. */
export const formatHistory = ({ seed, steps }: History): string =>
  [{ seed }, ...steps].map((line) => `${JSON.stringify(line)}\n`).join('');

/** @throws SyntaxError naming the line that is invalid */
export function parseHistory(text: string): History {
  const [first, ...steps] = text.split('\n').flatMap((line, at): (Partial<Step & History> | null)[] => {
    try {
      return line.trim() === '' ? [] : [JSON.parse(line.trim())];
    } catch {
      throw new SyntaxError(`line ${at + 1} is not JSON`);
    }
  });
  if (typeof first?.seed !== 'number') throw new SyntaxError('the first line must have the seed, as in {"seed":1}');
  const invalid = steps.findIndex((step) => typeof step?.do !== 'string');
  if (invalid >= 0) throw new SyntaxError(`step ${invalid + 1} has no "do"`);
  return { seed: first.seed, steps: steps as Step[] };
}
