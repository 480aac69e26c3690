import type { AllocationListStub, ApiClient, Node } from '@steppe/api';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { DEFAULT_MEMORY, INGRESS, ingressSettingsOf, type IngressSettings, type NewSettings } from '#ingress-job';
import { registerJob } from '../apply/register-job.js';
import { ensureNamespace, hasNamespace } from '../built-in/built-in-job.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { hazardOf } from './ingress-hazard.js';
import { ingressJob, type IngressPlacement } from './ingress-job.js';
import { awaitStopped, chooseNode, defaultMemory, findRunning, fitMemory, requireSandbox } from './ingress-node.js';
import { checkRequest, settingsFor, type IngressRequest } from './ingress-request.js';
import type { IngressSession } from './ingress-session.js';
import { deleteSpareVolumes, ensureVolume } from './ingress-volume.js';
import { provideController } from './provide-controller.js';
import { runIngress } from './run-ingress.js';
import {
  proxyMemoryOf,
  readPlace,
  readStoredIngress,
  requireOwnSettings,
  type Place,
  type StoredIngress,
} from './stored-ingress.js';
import { ENCODES_ALL_REQUESTS, isOlder, SAFE_TRAEFIK, versionIn } from './traefik-release.js';
import { hasUnsafeImage, installAdvice, tryProgram, updateTraefik } from './traefik-update.js';

/** The ingress as it is, and the node on which it will run. */
interface Survey {
  readonly stored: StoredIngress;
  readonly place: Place;
  readonly earlier: IngressSettings | undefined;
  readonly node: Node;
  readonly isMove: boolean;
}

/** With the allocation that serves now. */
type Situation = Survey & { readonly running: AllocationListStub | undefined };

/** Starts, changes or moves the ingress, and lets it serve the namespace. */
export async function enableIngress(session: IngressSession, request: IngressRequest): Promise<void> {
  const { client, report, namespace, isDetached } = session;
  checkRequest(request);
  const survey = await surveyIngress(session, request);
  const { stored, place, node } = survey;
  const wanted = settingsFor(request, namespace, survey);

  await ensureNamespace(client, INGRESS, 'The proxy of `steppe ingress`');
  await awaitStopped(session, node.ID);
  const situation = { ...survey, running: stored.job && (await findRunning(client)) };
  const controller = await provideController(session, situation);
  const settings = { ...(await chooseTraefik(session, situation, { ...wanted, controller }, request)), controller };
  if (settings.requestLog === true) requireRequestLog(session, settings);
  if (settings.server === '' && /[@.]example\.(?:com|net|org)$/i.test(request.settings.email ?? '')) {
    const message =
      'Let’s Encrypt refuses an -email at a domain for examples; pass your own address, or -email= for none';
    report({ type: 'warning', message });
  }
  const placement = await makeRoom(session, situation, settings);

  if (!(await runIngress(session, stored.job, settings, placement))) return;
  report({ type: 'enabled', namespaces: settings.namespaces, node });
  if (placement.hasCanary) await removeCanary(client, settings, placement);
  if (!isDetached) await deleteSpareVolumes(session, place, placement.volume);
}

/** Replaces what is unsafe in a running ingress. A safe one stays, however old, because a change interrupts requests. */
export async function renewIngress(session: IngressSession): Promise<void> {
  const {
    job,
    others: [namespace],
  } = await readStoredIngress({ ...session, namespace: '' });
  const settings = ingressSettingsOf(job);
  if (namespace === undefined || settings === undefined || hazardOf(settings) === undefined) return;
  session.report({ type: 'progress', message: '==> Renewing the ingress, which restarts it' });
  await enableIngress(
    { ...session, namespace },
    { settings: {}, policy: {}, updatesTraefik: hasUnsafeImage(settings), findNode: async (id) => id },
  );
}

async function surveyIngress(session: IngressSession, request: IngressRequest): Promise<Survey> {
  const { client, namespace } = session;
  const stored = await readStoredIngress(session);
  if (!(await hasNamespace(client, namespace))) throw appError('APP_REFUSED', `There is no namespace "${namespace}".`);
  const place = await readPlace(client, stored.job);
  const earlier = requireOwnSettings(stored.job, place.volume?.Name);
  const node = await chooseNode(client, request, place.volume?.NodeID);
  requireSandbox(node);
  return { stored, place, earlier, node, isMove: stored.job !== undefined && place.volume?.NodeID !== node.ID };
}

/** Tries a Traefik that would replace a running one or is asked to log requests, and records its version. */
async function chooseTraefik(
  session: IngressSession,
  { node, earlier, running, isMove }: Situation,
  wanted: IngressSettings,
  { updatesTraefik, settings: { requestLog } }: IngressRequest,
): Promise<IngressSettings> {
  const settings = isMove ? { ...wanted, version: undefined } : wanted;
  if (updatesTraefik) return updateTraefik(session, settings, { nodeId: node.ID, runningId: running?.ID });
  const isReplacement = running?.NodeID === node.ID && settings.source !== earlier?.source;
  if (session.isDetached || !(isReplacement || requestLog === true)) return settings;
  const output = await tryProgram(session, settings, { nodeId: node.ID, pullsAgain: false });
  return { ...settings, version: output === undefined ? settings.version : versionIn(output) };
}

/** @throws APP_REFUSED if the ingress cannot log requests */
function requireRequestLog({ report }: Session, settings: IngressSettings): void {
  const { version } = settings;
  if (version !== undefined && isOlder(version, '3.6.0'))
    throw appError('APP_REFUSED', `-request-log needs Traefik 3.6 or later, and not ${version}.`);
  if (version === undefined || !isOlder(version, ENCODES_ALL_REQUESTS)) return;
  const fault = `with Traefik ${version}, a visitor can make the request log lose lines of all apps, with a host or method that is not UTF-8`;
  report({ type: 'warning', message: `${fault}. ${installAdvice(settings, SAFE_TRAEFIK[0])}` });
}

/** Gives the ingress a volume on its node, and the memory that fits there. */
async function makeRoom(
  { client, report, isDetached }: IngressSession,
  { stored, place, earlier, node, running, isMove }: Situation,
  settings: NewSettings,
): Promise<IngressPlacement> {
  // Unless the user has chosen, it keeps what it has, because a change would restart it.
  const keepsMemory = earlier?.controller !== undefined && running?.NodeID === node.ID;
  const wanted = {
    nodeId: node.ID,
    volume: await ensureVolume(client, place, node),
    memory: settings.memory ?? (keepsMemory ? proxyMemoryOf(stored.job) : defaultMemory(node)),
    autoRevert: !isMove || running !== undefined,
    hasCanary: running !== undefined && running.NodeID !== node.ID && !isDetached,
  };
  if (settings.memory !== undefined) return wanted;
  const { memory } = await fitMemory(client, settings, wanted);
  const message = `for lack of room, the proxy has ${memory} MiB, for about ${6 * memory} open connections; -memory changes that`;
  if (memory < DEFAULT_MEMORY) report({ type: 'warning', message });
  return { ...wanted, memory };
}

/** A later change can be rolled back only to a version without a canary. */
async function removeCanary(client: ApiClient, settings: NewSettings, placement: IngressPlacement): Promise<void> {
  const { JobModifyIndex } = await client.get('/v1/job/{id}', INGRESS_JOB);
  await registerJob(
    client,
    ingressJob(settings, { ...placement, hasCanary: false, autoRevert: false }),
    JobModifyIndex,
  );
}
