import type { NodeResources } from '@steppe/domain';
import type { Contribution } from '@steppe/runtime';

/** Result of one fingerprinter. */
export interface Fingerprint {
  /** Node attributes, such as `cpu.arch`; those that identify a single machine begin with `unique.`. */
  readonly attributes: Readonly<Record<string, string>>;
  /** In a later change: the attributes that the node no longer has. */
  readonly removed?: readonly string[];
  /** The node resources that this fingerprinter detects; networks from several fingerprinters are combined. */
  readonly resources?: Partial<NodeResources>;
  /** Logged once, for example if a value is only an estimate. */
  readonly warnings?: readonly string[];
}

/**
 * Contribution point: detects properties of the machine. All fingerprinters run at start, in parallel. One that
 * rejects or takes longer than `fingerprintTimeoutMs` is logged, counted and called again until it succeeds, even while
 * an earlier call is pending. If two set the same attribute or resource, the one with the higher `order` wins. Duplicate
 * names prevent the start.
 */
export interface Fingerprinter extends Contribution {
  /** Key of the contribution; shown in logs and metrics. */
  readonly name: string;
  fingerprint(): Promise<Fingerprint>;
  /** Reports later changes until the signal aborts. Never rejects. */
  follow?(found: (fingerprint: Fingerprint) => void, options: { readonly signal: AbortSignal }): Promise<void>;
  /** Called when the agent reloads its configuration, which waits for it. Changes are reported through `follow`. */
  reload?(): Promise<void>;
}
