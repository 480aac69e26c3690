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
  readStoredIngress,
  readVolumes,
  requireOwnSettings,
  type IngressVolumes,
  type StoredIngress,
} from './stored-ingress.js';
import { ENCODES_ALL_REQUESTS, isOlder, SAFE_TRAEFIK, versionIn } from './traefik-release.js';
import { checkRunningTraefik, hasUnsafeImage, installAdvice, tryProgram, updateTraefik } from './traefik-update.js';

/** About how many idle connections the proxy can keep open with each MiB of its memory. */
const CONNECTIONS_PER_MIB = 6;

/** The ingress as it is, and the node on which it will run. */
interface IngressState {
  readonly stored: StoredIngress;
  readonly volumes: IngressVolumes;
  readonly earlier: IngressSettings | undefined;
  readonly node: Node;
  readonly isMove: boolean;
}

/** The same state, with the allocation that serves now. */
type RunningState = IngressState & { readonly running: AllocationListStub | undefined };

/** Starts, changes or moves the ingress, and lets it serve the namespace. */
export async function enableIngress(session: IngressSession, request: IngressRequest): Promise<void> {
  const { client, report, namespace, isDetached } = session;
  checkRequest(request);
  const state = await readIngressState(session, request);
  const { stored, volumes, node } = state;
  const wanted = settingsFor(request, namespace, state);

  await ensureNamespace(client, INGRESS, 'The proxy of `steppe ingress`');
  await awaitStopped(session, node.ID);
  const current = { ...state, running: stored.job && (await findRunning(client)) };
  const controller = await provideController(session, current);
  const settings = { ...(await chooseTraefik(session, current, { ...wanted, controller }, request)), controller };
  if (settings.requestLog === true) requireRequestLog(session, settings);
  if (settings.server === '') warnOfExampleEmail(session, request.settings.email ?? '');
  const placement = await preparePlacement(session, current, settings);

  if (!(await runIngress(session, stored.job, settings, placement))) return;
  report({ type: 'enabled', namespaces: settings.namespaces, node });
  if (placement.hasCanary) await removeCanary(client, settings, placement);
  if (isDetached) return;
  await deleteSpareVolumes(session, volumes, placement.volume);
  if (!request.updatesTraefik) await checkRunningTraefik(session, settings, (await findRunning(client))?.ID);
}

/**
 * Replaces the controller or the image of a running ingress if it is unsafe. A safe ingress stays, however old it is,
 * because a change interrupts requests.
 */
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

async function readIngressState(session: IngressSession, request: IngressRequest): Promise<IngressState> {
  const { client, namespace } = session;
  const stored = await readStoredIngress(session);
  if (!(await hasNamespace(client, namespace))) throw appError('APP_REFUSED', `There is no namespace "${namespace}".`);
  const volumes = await readVolumes(client, stored.job);
  const earlier = requireOwnSettings(stored.job, volumes.volume?.Name);
  const node = await chooseNode(client, request, volumes.volume?.NodeID);
  requireSandbox(node);
  return { stored, volumes, earlier, node, isMove: stored.job !== undefined && volumes.volume?.NodeID !== node.ID };
}

/** Runs Traefik once if it would replace a running one, or if it is asked to log requests, and records its version. */
async function chooseTraefik(
  session: IngressSession,
  { node, earlier, running, isMove }: RunningState,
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

function warnOfExampleEmail({ report }: Session, email: string): void {
  if (!/[@.]example\.(?:com|net|org)$/i.test(email)) return;
  const message =
    'Let’s Encrypt refuses an -email at a domain for examples; pass your own address, or -email= for none';
  report({ type: 'warning', message });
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
async function preparePlacement(
  { client, report, isDetached }: IngressSession,
  { stored, volumes, earlier, node, running, isMove }: RunningState,
  settings: NewSettings,
): Promise<IngressPlacement> {
  // Unless the operator has chosen the memory, the proxy keeps what it has, because a change would restart it.
  const keepsMemory = earlier?.controller !== undefined && running?.NodeID === node.ID;
  const wanted = {
    nodeId: node.ID,
    volume: await ensureVolume(client, volumes, node),
    memory: settings.memory ?? (keepsMemory ? proxyMemoryOf(stored.job) : defaultMemory(node)),
    autoRevert: !isMove || running !== undefined,
    hasCanary: running !== undefined && running.NodeID !== node.ID && !isDetached,
  };
  if (settings.memory !== undefined) return wanted;
  const { memory } = await fitMemory(client, settings, wanted);
  const message = `for lack of room, the proxy has ${memory} MiB, for about ${CONNECTIONS_PER_MIB * memory} open connections; -memory changes that`;
  if (memory < DEFAULT_MEMORY) report({ type: 'warning', message });
  return { ...wanted, memory };
}

/** Writes the job again without its canary. A rollback to a version with a canary would find the ports taken. */
async function removeCanary(client: ApiClient, settings: NewSettings, placement: IngressPlacement): Promise<void> {
  const { JobModifyIndex } = await client.get('/v1/job/{id}', INGRESS_JOB);
  await registerJob(
    client,
    ingressJob(settings, { ...placement, hasCanary: false, autoRevert: false }),
    JobModifyIndex,
  );
}
