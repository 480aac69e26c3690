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

export interface StartFacts {
  readonly wantsSystemd: boolean;
  readonly wantsStart: boolean;
  readonly running: Runner | undefined;
  readonly hasNewCertificate: boolean;
  /** The server whose region must see the agent. Without one, the agent passes the question on. */
  readonly witness?: Endpoint;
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
