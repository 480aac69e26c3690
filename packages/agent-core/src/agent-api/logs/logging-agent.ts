import type { AgentName, AnsweredBy } from '@steppe/http';

/** Nomad: on these routes, an unknown server is a bad request. */
export const LOGGING_AGENT: Extract<AnsweredBy<{ readonly target: AgentName }>, { readonly kind: 'agent' }> = {
  kind: 'agent',
  name: ({ target }) => target,
  unnamed: 'this-agent',
  unknownServer: 'TARGET_REFUSED',
  acceptsEmptyName: true,
};
