import { unlessMissing } from '@steppe/api/internal';
import { INGRESS_DEFAULTS, ingressSettingsOf, proxyMemoryOf } from '@steppe/apps/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatKeyValues } from '../format/columns.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { createIngressClient } from './change-ingress.js';

export const ingressStatus = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Shows the namespaces that the ingress serves, and its settings. `steppe doctor` checks its health.',
  run: async ({ flags, io }) => {
    const client = createIngressClient({ flags, io });
    const job = await withErrorPrefix('Error reading the ingress: ', () =>
      unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)),
    );
    const settings = ingressSettingsOf(job);
    if (settings === undefined || job?.Stop !== false) {
      io.writeOut('The ingress is off. `steppe ingress enable` turns it on.\n');
      return 0;
    }
    const facts = formatKeyValues([
      ['Namespaces', settings.namespaces.join(', ')],
      ['Traefik', settings.source],
      ['Memory', `${proxyMemoryOf(job)} MiB`],
      ['ACME Server', settings.server || 'Let’s Encrypt'],
      ['Email', settings.email || 'none'],
      ['Read Timeout', settings.readTimeout ?? INGRESS_DEFAULTS.readTimeout],
      ['Response Timeout', settings.responseTimeout ?? '0'],
      ['Trusted Proxies', settings.trustedProxies?.join(', ') || 'none'],
      ['Request Log', settings.requestLog === true ? 'on' : 'off'],
    ]);
    io.writeOut(`${facts}\n`);
    return 0;
  },
});
