import { encodeTimestamp } from '@steppe/domain/internal';
import { defineRoute, json, type HttpRouteContribution } from '@steppe/http';
import { AGENT_WRITE } from '@steppe/http/internal';
import { named, objectOf, TIME } from '@steppe/http/schema';
import { errorMessage } from '@steppe/values';
import type { CertificateRenewal } from '../certificates/certificate-renewal.js';
import { agentError } from './errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from './named-agent.js';

const RENEWED = named('AgentCertificateRenewal', objectOf({ ExpirationTime: TIME }));

/** `PUT /v1/agent/tls/renew`, specific to Steppe. */
export class CertificateRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(renewal: CertificateRenewal) {
    this.routes = [
      defineRoute({
        ...NAMED_AGENT,
        path: '/v1/agent/tls/renew',
        methods: ['PUT', 'POST'],
        summary: 'Renew the certificate of an agent now; a client also gets the CAs of its server.',
        describes: { query: NAMED_AGENT_QUERY, reply: RENEWED },
        acl: AGENT_WRITE,
        handle: async () => {
          if (!renewal.isEnabled) throw agentError('RENEWAL_DISABLED');
          const expiresAtMs = await renewal.renew().catch((error: unknown) => {
            throw agentError('RENEWAL_FAILED', errorMessage(error));
          });
          return json({ ExpirationTime: encodeTimestamp(expiresAtMs) });
        },
      }),
    ];
  }
}
