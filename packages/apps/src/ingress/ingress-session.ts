import type { Node } from '@steppe/api';
import type { AppEvent, Session } from '../events.js';

type IngressEvent =
  | AppEvent
  | { readonly type: 'progress'; readonly message: string }
  /** The change has succeeded, or the servers finish it. Only cleaning up is left. */
  | { readonly type: 'enabled'; readonly namespaces: readonly string[]; readonly node: Node };

/** What the steps of a change of the ingress share. Its client sends requests to the namespace of the ingress. */
export interface IngressSession extends Session {
  readonly report: (event: IngressEvent) => void;
  /** The namespace that the change enables, disables or configures. */
  readonly namespace: string;
  /** Whether `follow` returns at once. Steps that would have to wait for the rollout are left out then. */
  readonly isDetached: boolean;
  /** Follows the evaluation of a change and any deployment, and resolves with whether the change has succeeded. */
  readonly follow: (evaluationId: string, change: 'run' | 'stop') => Promise<boolean>;
}
