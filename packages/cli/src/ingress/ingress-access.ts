// The commands that remove a namespace from the ingress, and that grant it the domain of another.
import { allowDomain, disableIngress, listGrants } from '@steppe/apps/internal';
import { formatTable } from '../format/columns.js';
import { defineCommand } from '../shared/command.js';
import { changeIngress, COMMON_FLAGS } from './change-ingress.js';

export const ingressDisable = defineCommand({
  flags: COMMON_FLAGS,
  takes: '',
  help: 'Stops serving the domains of a namespace. After the last one, it stops Traefik. The certificates are kept.',
  run: (context) => changeIngress(context, disableIngress),
});

export const ingressAllow = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    app: { kind: 'string', value: 'name', usage: 'app that becomes the owner, once it is deployed with the domain' },
    remove: { kind: 'bool', usage: 'withdraw the permission of the namespace' },
  },
  takes: '[<domain>]',
  help: 'Lets the jobs of a namespace serve a domain that an app of another one owns, with their tags. With -app, it hands the domain over to an app. Without a domain, it lists these permissions.',
  run: ({ flags, args: [domain], io }) =>
    changeIngress({ flags, io }, async (session) => {
      const { app = '', remove = false } = flags;
      if (domain !== undefined || app !== '' || remove) return allowDomain(session, domain ?? '', { app, remove });
      const rows = (await listGrants(session)).map((each) => [each.domain, each.namespace, each.app || '-']);
      io.writeOut(`${formatTable(['Domain', 'Namespace', 'App'], rows) || 'No permissions'}\n`);
    }),
});
