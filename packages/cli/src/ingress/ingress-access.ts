// The commands that withdraw a namespace, and that share a domain.
import { INGRESS, INGRESS_JOB, ingressSettingsOf } from '@steppe/apps/internal';
import { goQuote } from '@steppe/values';
import { reportEvaluation } from '../eval/report-evaluation.js';
import { formatTable } from '../format/columns.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { changePolicy, COMMON_FLAGS, openIngress, unlessWithoutAcl } from './change-ingress.js';

export const ingressDisable = defineCommand({
  flags: COMMON_FLAGS,
  takes: '',
  help: 'Stops serving the domains of a namespace. After the last one, it stops Traefik. The certificates are kept.',
  run: async ({ flags, io }) => {
    const ingress = await openIngress({ flags, io });
    const { client, namespace, job, others, isEnabled } = ingress;
    if (!isEnabled) throw new Error(`No ingress serves the namespace "${namespace}".`);
    if (others.length > 0) return changePolicy(ingress, { namespaces: others }, { flags, io });
    await unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: INGRESS }));
    if (job === undefined) return 0;
    return reportEvaluation(client, await client.delete('/v1/job/{id}', INGRESS_JOB), { flags, io });
  },
});

export const ingressAllow = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    app: { kind: 'string', value: 'name', usage: 'app that becomes the owner, once it is deployed with the domain' },
    remove: { kind: 'bool', usage: 'withdraw the permission of the namespace' },
  },
  takes: '[<domain>]',
  help: 'Lets the jobs of a namespace serve a domain that an app of another one owns, with their tags. With -app, it hands the domain over to an app. Without a domain, it lists these permissions.',
  run: async ({ flags, args: [given], io }) => {
    const { app = '', remove = false } = flags;
    const domain = given?.toLowerCase().replace(/\.$/, '');
    if (domain === undefined ? app !== '' || remove : !/^[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,20}$/.test(domain))
      throw new UsageError(`Name a domain such as shop.example.com, got ${goQuote(given ?? '')}`);
    const ingress = await openIngress({ flags, io });
    const { namespace, job, others, isServed } = ingress;
    const { grants: before = [], controller } = ingressSettingsOf(job) ?? {};
    if (domain === undefined) {
      const rows = before.map((each) => [each.domain, each.namespace, each.app || '-']);
      io.writeOut(`${formatTable(['Domain', 'Namespace', 'App'], rows) || 'No permissions'}\n`);
      return 0;
    }
    if (controller === undefined || job?.Stop !== false || !(isServed || remove))
      throw new Error(
        `No ingress with a controller serves the namespace "${namespace}". Run \`steppe ingress enable -namespace=${namespace}\` first.`,
      );
    // A domain goes to one app.
    const kept = before.filter(
      (each) => each.domain !== domain || (each.namespace !== namespace && (remove || app === '' || each.app === '')),
    );
    if (remove && kept.length === before.length)
      throw new Error(`The namespace "${namespace}" has no permission for ${domain}.`);
    const grants = remove ? kept : [...kept, { domain, namespace, app }];
    const namespaces = [...others, ...(isServed ? [namespace] : [])].toSorted();
    return changePolicy(ingress, { namespaces, grants }, { flags, io });
  },
});
