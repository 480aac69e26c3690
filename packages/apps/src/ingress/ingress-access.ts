// Changes which namespaces and domains the ingress serves, and leaves its other settings as they are.
import type { Job } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { INGRESS, ingressSettingsOf, type IngressSettings } from '#ingress-job';
import { appError } from '../errors.js';
import { findRunning, requireSandbox } from './ingress-node.js';
import type { IngressSession } from './ingress-session.js';
import { provideController } from './provide-controller.js';
import { runIngress, stopIngress } from './run-ingress.js';
import { proxyMemoryOf, readStoredIngress, readVolumes, requireOwnSettings } from './stored-ingress.js';

const DOMAIN = /^[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,20}$/;

type Grant = NonNullable<IngressSettings['grants']>[number];

/** Removes the session's namespace from the ingress, and stops the ingress if that was the last one. */
export async function disableIngress(session: IngressSession): Promise<void> {
  const { job, others, isEnabled } = await readStoredIngress(session);
  if (!isEnabled) throw appError('APP_REFUSED', `No ingress serves the namespace "${session.namespace}".`);
  await (others.length > 0 ? changeAccess(session, job, { namespaces: [...others] }) : stopIngress(session, job));
}

export const listGrants = async (session: IngressSession): Promise<readonly Grant[]> =>
  ingressSettingsOf((await readStoredIngress(session)).job)?.grants ?? [];

/**
 * Lets the session's namespace serve a domain that another namespace owns, or withdraws that permission.
 * @param options - `app` names the app that may take the domain over, or is empty
 */
export async function allowDomain(
  session: IngressSession,
  given: string,
  { app, remove }: { readonly app: string; readonly remove: boolean },
): Promise<void> {
  const { namespace } = session;
  const domain = given.toLowerCase().replace(/\.$/, '');
  if (!DOMAIN.test(domain))
    throw appError('APP_SETTING_INVALID', `Name a domain such as shop.example.com, got ${goQuote(given)}`);
  const { job, others, isServed } = await readStoredIngress(session);
  const before = ingressSettingsOf(job)?.grants ?? [];
  if (job?.Stop !== false || !(isServed || remove))
    throw appError(
      'APP_REFUSED',
      `No ingress serves the namespace "${namespace}". Run \`steppe ingress enable -namespace=${namespace}\` first.`,
    );
  // Only one app can own a domain, so a grant to an app replaces the grants to apps of other namespaces.
  const isForApp = !remove && app !== '';
  const isReplaced = (grant: Grant): boolean =>
    grant.domain === domain && (grant.namespace === namespace || (isForApp && grant.app !== ''));
  const kept = before.filter((grant) => !isReplaced(grant));
  if (remove && kept.length === before.length)
    throw appError('APP_REFUSED', `The namespace "${namespace}" has no permission for ${domain}.`);
  const grants = remove ? kept : [...kept, { domain, namespace, app }];
  const namespaces = [...others, ...(isServed ? [namespace] : [])].toSorted();
  await changeAccess(session, job, { namespaces, grants });
}

async function changeAccess(
  session: IngressSession,
  job: Job | undefined,
  changes: Pick<IngressSettings, 'namespaces' | 'grants'>,
): Promise<void> {
  const { volume } = await readVolumes(session.client, job);
  const settings = requireOwnSettings(job, volume?.Name);
  if (settings === undefined || volume === undefined)
    throw appError('APP_REFUSED', 'The ingress has no volume. Run `steppe ingress enable` first.');
  const placement = {
    nodeId: volume.NodeID,
    volume: volume.Name,
    memory: proxyMemoryOf(job),
    autoRevert: true,
    hasCanary: false,
  };
  let { controller } = settings;
  if (controller?.isIssuer !== true) {
    const { client, report } = session;
    const node = await client.get('/v1/node/{id}', { id: volume.NodeID });
    requireSandbox(node, ` \`steppe job stop -namespace=${INGRESS} ${INGRESS}\` stops it for all namespaces.`);
    report({ type: 'warning', message: 'the ingress restarts, because it has no safe controller yet' });
    controller = await provideController(session, {
      earlier: settings,
      running: await findRunning(client),
      isMove: false,
    });
  }
  await runIngress(session, job, { ...settings, ...changes, controller }, placement);
}
