import type { Endpoint } from './endpoint.js';

/** What runs an agent. `other` is anything that these commands have not started. */
export type Runner = 'background' | 'systemd' | 'other';

export type StartStep =
  | 'stop background'
  | 'install units'
  | 'start background'
  | 'start unit'
  | 'reload background'
  | 'reload unit';

/** How a running agent of another version is replaced. */
export interface UpgradeOptions {
  /** Whether to restart it even if the region needs it, or if it is newer. */
  readonly force?: boolean | undefined;
  /** How long to wait until the region can spare a server. */
  readonly waitMs?: number | undefined;
}

export interface StartFacts {
  readonly upgrade?: UpgradeOptions | undefined;
  readonly wantsSystemd: boolean;
  readonly wantsStart: boolean;
  readonly running: Runner | undefined;
  readonly hasNewCertificate: boolean;
  /** The server whose region must see the agent. Without one, the agent passes the question on. */
  readonly witness?: Endpoint;
  /** Whether a region that has lost its state is a failure. `init` goes on to repair one. */
  readonly needsState?: boolean;
}

/** The steps from the agent's present state to the wanted one. Each can be repeated. */
export function startPlan({ wantsSystemd, wantsStart, running, hasNewCertificate }: StartFacts): readonly StartStep[] {
  if (!wantsSystemd) {
    if (running === undefined) return wantsStart ? ['start background'] : [];
    return hasNewCertificate && running === 'background' ? ['reload background'] : [];
  }
  if (running === 'systemd') return hasNewCertificate ? ['install units', 'reload unit'] : ['install units'];
  // The etcd member of a background agent may have outlived it.
  return wantsStart ? ['install units', 'stop background', 'start unit'] : ['install units'];
}
