import { partId } from '@steppe/domain/apps/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { requireName } from '../choice/app-name.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { attributes, block, named } from '../jobs/hcl-text.js';
import type { AppState } from '../record/app-state.js';
import { TERMS } from '../terms.js';
import { volumePrefix } from '../volumes/volume-names.js';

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

const JOB_PATHS = 'nomad/jobs/';
const OWN_NAMESPACE = 'Give the app a namespace of its own';

/**
 * The name ends in the length of the app's name, which keeps the app `b-c` in the namespace `a` apart from `c` in
 * `a-b`.
 */
export const policyName = ({ app, namespace }: App): string => `deploy-${namespace}-${app}-${app.length}`;

/** Creates the policy with which `steppe deploy` and `steppe app` work for one app. @returns its name */
export async function applyAppPolicy(
  session: Session,
  { app, namespace, mayShare }: App & { readonly mayShare: boolean },
): Promise<string> {
  const { client } = session;
  if (namespace === '*') throw appError('APP_SETTING_INVALID', 'An app runs in one namespace: name it with -namespace');

  const name = policyName({ app: requireName(app, TERMS.command), namespace });
  if (!mayShare) await requireOwnNamespace(session, { app, namespace });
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
  return name;
}

/** Warns if the policy of another app gives access to a new app. Only a management token sees all policies. */
export async function warnAboutOtherPolicies(
  { client, report }: Session,
  { name: app, namespace, job }: AppState,
): Promise<void> {
  if (job !== undefined) return;
  const prefix = `deploy-${namespace}-`;
  const policies = await client.get('/v1/acl/policies', { prefix }).catch(() => []);
  const other = policies.find(({ Name }) => {
    const owner = Name.slice(prefix.length, Name.lastIndexOf('-'));
    return owner !== app && Name === policyName({ app: owner, namespace });
  });
  if (other !== undefined)
    report({
      type: 'warning',
      message: `tokens with the policy ${other.Name} can change this app and read its values. ${OWN_NAMESPACE}`,
    });
}

/** Refuses a namespace in which the app's token could also change other jobs. */
async function requireOwnNamespace({ client }: Session, { app, namespace }: App): Promise<void> {
  const jobs = (await client.get('/v1/jobs', {})).map(({ ID }) => ID);
  // An app can have values before it has a job.
  const paths = (await client.get('/v1/vars', { prefix: JOB_PATHS })).map(({ Path }) => Path.slice(JOB_PATHS.length));
  const other = [...jobs, ...paths].find((id) => id !== app && !id.startsWith(partId(app, '')));
  if (other === undefined && namespace !== 'default') return;
  const example = other === undefined ? '' : `, such as ${oneLine(other)}`;
  const problem = `a policy cannot name single jobs, so the token can change all in the namespace "${namespace}"${example}, and read their values. ${OWN_NAMESPACE}, or pass -shared-namespace`;
  throw appError('APP_REFUSED', `Nothing was created: ${problem}.`);
}
