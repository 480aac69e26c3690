import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export interface RunningProcess {
  readonly pid: number;
  readonly args: readonly string[];
  /** `name=value` each. */
  readonly environment: readonly string[];
  /** The current directory. */
  readonly folder: string;
}

/** Those of this machine that can be looked at. */
export function processes(): readonly RunningProcess[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const [args = [], environment = []] = ['cmdline', 'environ'].map((file) =>
          readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0').slice(0, -1),
        );
        return [{ pid: Number(pid), args, environment, folder: readlinkSync(`/proc/${pid}/cwd`) }];
      } catch {
        // It has ended meanwhile.
        return [];
      }
    });
}

/** Sends a signal to processes that may have ended. */
export function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended.
    }
  }
}
