// Finds out which Traefik runs, and tries another before it replaces one that works.
import type { ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import { raceDeadline } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import type { IngressSettings } from '#ingress-job';
import { execIn } from '#workstation';
import { runTrial } from '../built-in/trial.js';
import { appError } from '../errors.js';
import type { Session } from '../events.js';
import { PROXY_TASK, trialJob } from './ingress-job.js';
import type { IngressSession } from './ingress-session.js';
import { DEFAULT_IMAGE, isOlder, replacementFor, SAFE_TRAEFIK, versionIn } from './traefik-release.js';

/** The default image of Steppe 0.4.0 and 0.5.0, which did not record whether an image was the default. */
const EARLIER_IMAGE = 'docker.io/library/traefik:v3.7';
const ASK_MS = 30_000;
const MAX_VERSION_BYTES = 64 * 1_024;

interface Target {
  readonly nodeId: string;
  /** The allocation that serves now. */
  readonly runningId: string | undefined;
}

/**
 * Tries the Traefik that the node would start now. The returned settings restart the ingress, unless it runs that
 * Traefik already.
 */
export async function updateTraefik(
  session: IngressSession,
  settings: IngressSettings,
  { nodeId, runningId }: Target,
): Promise<IngressSettings> {
  const { client, report } = session;
  const running = await tryToAsk(client, runningId);
  const chosen = raiseImage(settings, versionIn(running) ?? settings.version);
  const tried = await tryProgram(session, chosen, { nodeId, pullsAgain: true });
  if (tried === undefined)
    throw appError(
      'APP_NO_ROOM',
      'The ingress stays as it is, because its node has no room to try Traefik, which takes 128 MiB.',
    );
  const version = versionIn(tried);
  const isSame = version !== undefined && tried.trim() === running.trim();
  if (version !== undefined)
    report({ type: 'progress', message: `The ingress ${isSame ? 'already runs' : 'will run'} Traefik ${version}` });
  warnOfHoles(session, chosen, version);
  return { ...chosen, version, ...(!isSame && { updates: (settings.updates ?? 0) + 1 }) };
}

/** Warns if a proxy that has just started to face the internet has known security holes. */
export async function checkRunningTraefik(
  session: IngressSession,
  settings: IngressSettings,
  id: string | undefined,
): Promise<void> {
  warnOfHoles(session, settings, versionIn(await tryToAsk(session.client, id)));
}

function warnOfHoles({ report }: Session, settings: IngressSettings, version: string | undefined): void {
  const safe = version && replacementFor(version);
  if (safe)
    report({
      type: 'warning',
      message: `Traefik ${version} has known security holes. ${installAdvice(settings, safe)}`,
    });
}

/** @returns an empty text if no proxy runs, or if it does not answer */
const tryToAsk = async (client: ApiClient, id: string | undefined): Promise<string> =>
  id === undefined
    ? ''
    : raceDeadline({ clock: new SystemClock(), timeoutMs: ASK_MS }, (signal) =>
        askRunningTraefik(client, id, signal),
      ).catch(() => '');

/** Moves to this release's default image. An image that the operator has chosen stays, and so does a newer one. */
function raiseImage(settings: IngressSettings, version: string | undefined): IngressSettings {
  if (!followsDefault(settings) || (version !== undefined && isOlder(SAFE_TRAEFIK[0], version))) return settings;
  return { ...settings, source: DEFAULT_IMAGE, isDefaultImage: true };
}

/** The version that `ingress enable` last saw, or else the one in the tag of the official image. */
export const recordedVersion = ({ version, source }: IngressSettings): string | undefined =>
  version ?? /^docker\.io\/library\/traefik:v(\d{1,4}\.\d{1,4}\.\d{1,4})$/.exec(source)?.[1];

/** Whether the ingress runs an earlier default image that has known vulnerabilities, or whose release is unknown. */
export function hasUnsafeImage(settings: IngressSettings): boolean {
  const version = recordedVersion(settings);
  return followsDefault(settings) && (version === undefined || isOlder(version, SAFE_TRAEFIK[0]));
}

const followsDefault = ({ driver, source, isDefaultImage }: IngressSettings): boolean =>
  driver !== 'exec' && (isDefaultImage ?? source === EARLIER_IMAGE);

/** Tells the operator how to update the ingress to a release of Traefik. */
export function installAdvice(settings: IngressSettings, release: string): string {
  // Without a namespace, the command would add `default`.
  const command = `steppe ingress enable -namespace=${settings.namespaces[0] ?? 'NAME'} -update`;
  if (settings.driver === 'exec')
    return `Replace ${settings.source} on the node of the ingress with ${release} or later, and run \`${command}\`.`;
  return followsDefault(settings)
    ? `Run \`${command}\`.`
    : `Run \`${command}\`, with -image if the tag of ${settings.source} does not lead to ${release} or later.`;
}

/**
 * Runs another program or image once.
 * @returns what it prints about its version; `undefined` if the node has no room
 * @throws APP_REFUSED if it fails
 */
export async function tryProgram(
  session: IngressSession,
  settings: IngressSettings,
  { nodeId, pullsAgain }: { readonly nodeId: string; readonly pullsAgain: boolean },
): Promise<string | undefined> {
  const trial = await runTrial(session, trialJob(settings, nodeId, pullsAgain), () =>
    session.report({ type: 'progress', message: `Trying ${oneLine(settings.source)}` }),
  );
  if (trial?.failure === undefined) return trial?.output;
  throw appError(
    'APP_REFUSED',
    oneLine(
      `The ingress stays as it is, because \`${settings.source} version\` has failed on its node: ${trial.failure}`,
    ),
  );
}

/**
 * A shell script that runs a command on `$p/exe`, the executable of the running Traefik. The file may have been replaced
 * since the start. The script considers only processes in the task's mount namespace, because a node can let tasks see
 * the processes of others.
 */
const scriptFor = (command: string): string => String.raw`for p in /proc/[0-9]*; do
  [ $p/ns/mnt -ef /proc/self/ns/mnt ] || continue
  case $(tr '\0' '\n' <$p/cmdline | sed -n 2p) in --global.*) exec ${command}; esac
done
echo 'the task has no process of Traefik' >&2; exit 1`;

const COMMANDS = { version: '$p/exe version', digest: 'sha256sum <$p/exe', program: 'cat $p/exe' };

/** Reads something of the proxy that runs in an allocation. It needs the capability `alloc-exec`. */
export const readRunningTraefik = (
  { client, signal }: Pick<Session, 'client' | 'signal'>,
  id: string,
  wanted: keyof typeof COMMANDS,
): AsyncIterable<Uint8Array> =>
  execIn(
    { client, signal, report: () => undefined },
    { id, task: PROXY_TASK, words: ['sh', '-c', scriptFor(COMMANDS[wanted])] },
  );

/** The output of `traefik version` for the proxy that runs in an allocation. */
export const askRunningTraefik = async (client: ApiClient, id: string, signal: AbortSignal): Promise<string> =>
  String(await readBody(readRunningTraefik({ client, signal }, id, 'version'), MAX_VERSION_BYTES));
