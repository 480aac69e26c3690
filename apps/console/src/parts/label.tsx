/** The severity of each status. */
type Mood = 'good' | 'busy' | 'bad' | 'over' | 'unsure';

const SEVERITIES: Readonly<Record<string, Mood>> = {
  alive: 'good',
  complete: 'over',
  dead: 'over',
  disconnected: 'unsure',
  down: 'bad',
  eligible: 'good',
  failed: 'bad',
  failure: 'bad',
  healthy: 'good',
  ineligible: 'unsure',
  initializing: 'busy',
  leaving: 'unsure',
  left: 'over',
  lost: 'bad',
  paused: 'unsure',
  pending: 'busy',
  ready: 'good',
  running: 'good',
  success: 'good',
  successful: 'good',
  unavailable: 'bad',
  unhealthy: 'bad',
  unknown: 'unsure',
};

/** A status as text, with a colour. */
export function Label({ status }: { readonly status: string }) {
  return <span class={`label ${SEVERITIES[status] ?? 'unsure'}`}>{status}</span>;
}

export const severityOf = (status: string): Mood => SEVERITIES[status] ?? 'unsure';
