/** The order in which an agent's components start. They stop in reverse order, so the log gets the last records of all others. */
export const PHASES = ['log', 'storage', 'membership', 'work', 'listen'] as const;

export type Phase = (typeof PHASES)[number];

/**
 * A component that can be started and stopped. Components of the same phase start and stop in parallel. The agent runs
 * all components that are bound to the `Startable` contribution point.
 */
export interface Startable {
  /** The component's name in logs and errors. */
  readonly name: string;
  readonly phase: Phase;
  /** How long `stop` may take if that is longer than usual, in milliseconds. Read when the component stops. */
  readonly stopTimeoutMs?: number;
  /** A rejection aborts the startup of the agent and stops the components that were started. */
  start(options: { readonly signal: AbortSignal }): Promise<void>;
  /**
   * Called once, after `start` has settled; if `start` ignores its signal for a second, also before that. Must also work
   * if the component was only partially started. After the deadline, the agent logs a warning and continues without
   * waiting.
   */
  stop(options: { readonly signal: AbortSignal }): Promise<void>;
}
