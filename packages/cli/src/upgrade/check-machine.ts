import type { AgentConfig } from '@steppe/config';
import { withDeadline } from '@steppe/runtime/internal';
import type { SetupHost } from '@steppe/setup/internal';
import { execFile } from 'node:child_process';
import { statSync } from 'node:fs';
import type { Installation } from '../doctor/facts/installations.js';
import { askLocalVersion } from '../doctor/facts/local-agent.js';

/** What the new version makes of an agent's configuration and extensions. */
export interface AgentCheck {
  readonly subject: string;
  /** `undefined` if it cannot be loaded. */
  readonly config: AgentConfig | undefined;
  readonly runningVersion: string | undefined;
  /** Why the new version would not start. */
  readonly problems: readonly string[];
  /** Mistakes of extensions, and names that they share with built-ins. */
  readonly warnings: readonly string[];
}

type Findings = Pick<AgentCheck, 'problems' | 'warnings'>;

const ASK_TIMEOUT_MS = 10_000;
const START_TIMEOUT_MS = 60_000;
const MARK = '==> ';
const EXTENSION_MARK = `${MARK}EXTENSION: `;

export async function checkAgent({ paths, loaded }: Installation, host: SetupHost): Promise<AgentCheck> {
  const subject = paths.join(', ');
  if ('missing' in loaded)
    return { subject, config: undefined, runningVersion: undefined, problems: [loaded.missing], warnings: [] };
  const { config } = loaded.value;
  const runningVersion = await withDeadline({ clock: host.clock, timeoutMs: ASK_TIMEOUT_MS }, (signal) =>
    askLocalVersion(config, signal),
  );
  return { subject, config, runningVersion, ...(await checkExtensions(paths, config, host)) };
}

/** Extensions run in a process of their own, as the agent's user: root must not run what that user can change. */
function checkExtensions(paths: readonly string[], config: AgentConfig, host: SetupHost): Promise<Findings> {
  const { extension = [], dataDir } = config;
  if (extension.length === 0) return Promise.resolve({ problems: [], warnings: [] });
  const [node, ...program] = host.agent;
  const owner = host.uid === 0 && dataDir !== '' ? statSync(dataDir, { throwIfNoEntry: false }) : undefined;
  const options = {
    env: host.environment,
    timeout: extension.reduce((sum, { timeoutMs }) => sum + timeoutMs, START_TIMEOUT_MS),
    killSignal: 'SIGKILL',
    ...(owner && { uid: owner.uid, gid: owner.gid }),
  } as const;
  const args = [...program, ...paths.map((path) => `-config=${path}`), '-check-extensions'];
  return new Promise((resolve) => {
    execFile(node, args, options, (error, stdout, stderr) => {
      const cause =
        after(MARK, stderr).at(-1) ??
        `an extension has ended the process, with ${error?.signal ?? `exit code ${error?.code}`}`;
      resolve({ problems: error === null ? [] : [cause], warnings: after(EXTENSION_MARK, stdout) });
    });
  });
}

const after = (mark: string, output: string): readonly string[] =>
  output.split('\n').flatMap((line) => (line.startsWith(mark) ? line.slice(mark.length) : []));
