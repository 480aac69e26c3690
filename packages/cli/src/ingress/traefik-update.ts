import type { ApiClient } from '@steppe/api';
import {
  DEFAULT_IMAGE,
  isOlder,
  replacementFor,
  SAFE_TRAEFIK,
  versionIn,
  type IngressSettings,
} from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';
import { tryProgram } from './ingress-preflight.js';
import { askRunningTraefik } from './traefik-version.js';

/** The default of 0.4.0 and 0.5.0. */
const EARLIER_IMAGE = 'docker.io/library/traefik:v3.7';
const ASK_MS = 30_000;

interface Target {
  readonly nodeId: string;
  /** The allocation that serves now. */
  readonly runningId: string | undefined;
}

/** Tries the Traefik that the node would start now. @returns settings that restart the ingress, unless it runs that already */
export async function updateTraefik(
  client: ApiClient,
  settings: IngressSettings,
  { nodeId, runningId }: Target,
  io: CliIo,
): Promise<IngressSettings> {
  const running =
    runningId === undefined
      ? ''
      : await raceDeadline({ clock: new SystemClock(), timeoutMs: ASK_MS }, (signal) =>
          askRunningTraefik(client, runningId, signal),
        ).catch(() => '');
  const chosen = raiseImage(settings, versionIn(running) ?? settings.version);
  const tried = await tryProgram(client, chosen, { nodeId, pullsAgain: true }, io);
  if (tried === undefined)
    throw new Error('The ingress stays as it is, because its node has no room to try Traefik, which takes 128 MiB.');
  const version = versionIn(tried);
  const isSame = version !== undefined && tried.trim() === running.trim();
  if (version !== undefined) io.writeOut(`The ingress ${isSame ? 'already runs' : 'will run'} Traefik ${version}\n`);
  const safe = version && replacementFor(version);
  if (safe) warnTo(io)(oneLine(`Traefik ${version} has known security holes. ${installAdvice(chosen, safe)}`));
  return { ...chosen, version, ...(!isSame && { updates: (settings.updates ?? 0) + 1 }) };
}

/** An image that the user has chosen stays, and so does one that is newer than the default of this release. */
function raiseImage(settings: IngressSettings, version: string | undefined): IngressSettings {
  if (!followsDefault(settings) || (version !== undefined && isOlder(SAFE_TRAEFIK[0], version))) return settings;
  return { ...settings, source: DEFAULT_IMAGE, isDefaultImage: true };
}

const followsDefault = ({ driver, source, isDefaultImage }: IngressSettings): boolean =>
  driver !== 'exec' && (isDefaultImage ?? source === EARLIER_IMAGE);

/** How to get to a release. */
export function installAdvice(settings: IngressSettings, release: string): string {
  // Without a namespace, the command would add `default`.
  const command = `steppe ingress enable -namespace=${settings.namespaces[0] ?? 'NAME'} -update`;
  if (settings.driver === 'exec')
    return `Replace ${settings.source} on the node of the ingress with ${release} or later, and run \`${command}\`.`;
  return followsDefault(settings)
    ? `Run \`${command}\`.`
    : `Run \`${command}\`, with -image if the tag of ${settings.source} does not lead to ${release} or later.`;
}
