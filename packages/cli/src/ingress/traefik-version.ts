import type { ApiClient } from '@steppe/api';
import { PROXY_TASK } from '@steppe/apps/internal';
import { execIn } from '#workstation';
import { readBody } from '../shared/read-body.js';

export const MAX_VERSION_BYTES = 64 * 1_024;

/**
 * The file may have been replaced since the start, so this asks the program of the process. It must have the mounts of the
 * task, because a node can let tasks see the processes of others.
 */
const SCRIPT = String.raw`for p in /proc/[0-9]*; do
  [ $p/ns/mnt -ef /proc/self/ns/mnt ] || continue
  case $(tr '\0' '\n' <$p/cmdline | sed -n 2p) in --global.*) exec $p/exe version; esac
done
echo 'the task has no process of Traefik' >&2; exit 1`;

/** The output of `traefik version` for the proxy that runs in an allocation. It needs the capability `alloc-exec`. */
export async function askRunningTraefik(client: ApiClient, id: string, signal: AbortSignal): Promise<string> {
  const session = { client, report: () => undefined, signal };
  return String(
    await readBody(execIn(session, { id, task: PROXY_TASK, words: ['sh', '-c', SCRIPT] }), MAX_VERSION_BYTES),
  );
}
