import { defineContract } from '@steppe/http';
import { AGENT_WRITE } from '@steppe/http/internal';
import { AGENT, named, objectOf, TIME } from '@steppe/http/schema';
import { agentError } from '../../routes/errors.js';
import { NAMED_AGENT, NAMED_AGENT_QUERY } from '../../routes/named-agent.js';
import { AGENT_SELF, HOST } from '../../routes/schemas/agent.js';
import { targetQuery } from '../../routes/target-query.js';
import { defineResource } from '../resource.js';

const RENEWED = named('AgentCertificateRenewal', objectOf({ ExpirationTime: TIME }));

/** The configuration of an agent, its machine and its certificate. `tls/renew` is specific to Steppe. */
export const SELF_API = defineResource({
  name: 'agent-self',
  errors: {},
  routes: () => ({
    self: defineContract({
      path: '/v1/agent/self',
      methods: ['GET'],
      summary: 'Read the configuration, member and statistics of an agent.',
      describes: { query: NAMED_AGENT_QUERY, reply: AGENT_SELF },
      ...NAMED_AGENT,
      // Nomad: clients read their own agent's settings with the region of their other requests.
      ignoresRegion: true,
      acl: { requires: ['AgentRead'], tokenErrors: 'explained' },
    }),
    host: defineContract({
      path: '/v1/agent/host',
      methods: ['GET'],
      summary: 'Read the operating system, network, disks and redacted environment of a machine.',
      describes: { query: AGENT, reply: HOST },
      commonParameters: true,
      acl: { requires: ['AgentDebug'], tokenErrors: 'explained' },
      parameters: (query) => {
        const target = targetQuery(query);
        if (target.nodeId !== '' && target.serverId !== '') throw agentError('HOST_TARGETS_CONFLICT');
        return target;
      },
      answeredBy: {
        kind: 'agent',
        name: (name) => name,
        unnamed: 'this-agent',
        acceptsEmptyName: true,
      },
    }),
    reload: defineContract({
      path: '/v1/agent/reload',
      methods: ['PUT', 'POST'],
      summary: 'Reload the configuration and apply the settings that can change at run time.',
      describes: { query: NAMED_AGENT_QUERY },
      ...NAMED_AGENT,
      acl: { requires: ['AgentWrite'], tokenErrors: 'explained' },
    }),
    renewCertificate: defineContract({
      ...NAMED_AGENT,
      path: '/v1/agent/tls/renew',
      methods: ['PUT', 'POST'],
      summary: 'Renew the certificate of an agent now; a client also gets the CAs of its server.',
      describes: { query: NAMED_AGENT_QUERY, reply: RENEWED },
      acl: AGENT_WRITE,
    }),
  }),
});
