import { apiDocument } from '@steppe/agent-core/internal';
import { createServerAgent } from '@steppe/server';

/** What an agent serves as `/v1/openapi.json`. Composing an agent is enough to learn its routes. */
export const AGENT_DOCUMENT = apiDocument(createServerAgent({ dev: true, settings: { logLevel: 'off' } }).routes);
