import type { ApiClient } from '@steppe/api';
import { attributes, block, named, partId, requireName, volumePrefix } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { warnTo } from './event-printer.js';

interface App {
  readonly app: string;
  readonly namespace: string;
}

const CAPABILITIES = [
  'list-jobs',
  'read-job',
  'submit-job',
  'dispatch-job',
  'read-logs',
  'alloc-exec',
  'host-volume-create',
  'host-volume-read',
];

/** Creates the policy with which `steppe deploy` and `steppe app` work for one app. @returns its name */
export async function applyAppPolicy(client: ApiClient, { app, namespace }: App, io: CliIo): Promise<string> {
  if (namespace === '*') throw new UsageError('An app runs in one namespace: name it with -namespace');

  // The length keeps the app `b-c` in the namespace `a` apart from the app `c` in `a-b`.
  const name = `deploy-${namespace}-${requireName(app)}-${app.length}`;
  const variables = block(
    'variables',
    named('path', `nomad/jobs/${app}/*`, attributes({ capabilities: ['read', 'write', 'destroy'] })),
  );
  const rules = [
    named('namespace', namespace, attributes({ capabilities: CAPABILITIES }), variables),
    named('host_volume', `${volumePrefix(app)}*`, attributes({ policy: 'write' })),
    block('node', attributes({ policy: 'read' })),
  ];
  const Rules = `${rules.join('\n\n')}\n`;
  await withErrorPrefix('Error applying the policy: ', () =>
    client.put('/v1/acl/policy/{name}', { name }, { Name: name, Description: `Deploys the app ${app}`, Rules }),
  );
  const other = (await client.get('/v1/jobs', {})).find(({ ID }) => ID !== app && !ID.startsWith(partId(app, '')));
  if (other !== undefined)
    warnTo(io)(
      `a policy cannot name single jobs, so the token can also change others in this namespace, such as ${other.ID}. Give the app a namespace of its own`,
    );
  return name;
}
