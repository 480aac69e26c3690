import { isRefusal } from '@steppe/api/internal';
import type { DebugSession } from './debug-session.js';
import type { DebugTarget } from './debug-targets.js';

interface ProfileFile {
  readonly name: string;
  readonly debug: 0 | 1 | 2;
  readonly file: (round: string) => string;
}

/** The same profiles as in Nomad, in the same order. */
const PROFILES: readonly ProfileFile[] = [
  { name: 'profile', debug: 0, file: (round) => `profile_${round}.prof` },
  { name: 'goroutine', debug: 1, file: (round) => `goroutine-debug1_${round}.txt` },
  { name: 'goroutine', debug: 2, file: (round) => `goroutine-debug2_${round}.txt` },
  { name: 'goroutine', debug: 0, file: (round) => `goroutine_${round}.prof` },
  { name: 'trace', debug: 0, file: (round) => `trace_${round}.prof` },
  { name: 'heap', debug: 0, file: (round) => `heap_${round}.prof` },
  { name: 'threadcreate', debug: 0, file: (round) => `threadcreate_${round}.prof` },
];

/** Takes all profiles of an agent one after another, because an agent takes only one CPU profile or trace at a time. */
export async function captureProfiles(
  session: DebugSession,
  { id, directory, query }: DebugTarget,
  { round, seconds }: { readonly round: string; readonly seconds: number },
): Promise<void> {
  for (const [i, { name, debug, file }] of PROFILES.entries()) {
    const path = `${directory}/${file(round)}`;
    const isText = debug !== 0 || name === 'trace';
    try {
      const parameters = { rest: name, ...query, seconds: `${seconds}`, debug: `${debug}`, gc: '0' };
      await session.bundle.writeBytes(path, await session.bytes('/v1/agent/pprof/{rest}', parameters), { isText });
    } catch (error) {
      session.report(`Failed to retrieve pprof ${file(round)} of ${id}`, error);
      // Nomad: the other profiles would be denied too.
      if (i === 0 && isRefusal(error, 'PERMISSION_DENIED')) {
        session.progress('Profiles require a token with agent:write, or enable_debug = true if ACLs are disabled');
        return;
      }
      // Nomad: a failed CPU profile leaves no file, other failed profiles leave an empty one.
      if (i > 0) await session.bundle.writeBytes(path, Buffer.alloc(0), { isText: true });
    }
  }
}
