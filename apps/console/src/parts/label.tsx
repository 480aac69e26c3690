/** The meaning of a colour. `success` says that nothing needs attention. */
export type Tone = 'success' | 'info' | 'warning' | 'danger' | 'neutral';

const STATUSES: Readonly<Record<Tone, readonly string[]>> = {
  success: ['alive', 'eligible', 'healthy', 'ready', 'running', 'success', 'successful'],
  info: ['deploying', 'initializing', 'pending'],
  warning: ['blocked', 'degraded', 'disconnected', 'draining', 'ineligible', 'leaving', 'paused', 'unknown'],
  danger: ['down', 'failed', 'failing', 'failure', 'lost', 'unavailable', 'unhealthy'],
  neutral: ['canceled', 'cancelled', 'complete', 'dead', 'left', 'not deployed', 'stopped'],
};
const TONES = new Map(
  Object.entries(STATUSES).flatMap(([tone, statuses]) => statuses.map((status) => [status, tone as Tone])),
);

export const toneOf = (status: string): Tone => TONES.get(status) ?? 'warning';

/** A status as text, with a colour. @param tone - for a status that means something else here */
export function Label({ status, tone = toneOf(status) }: { readonly status: string; readonly tone?: Tone }) {
  return <span class={`label tone-${tone}`}>{status}</span>;
}
