import { EXTENSION_CHECK } from '@steppe/domain/internal';
import { captureProgram } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { SetupHost } from '../machine/setup-host.js';
import { findUnitPid } from '../machine/systemd.js';
import { agentEnvironment } from '../plan/agent-environment.js';
import type { Layout } from '../plan/layout.js';

/** What this program makes of an agent's configuration and extensions. */
export interface VersionTrial {
  /** Why the agent would not start. */
  readonly problem: string | undefined;
  /** Warnings about extensions whose names have a reserved prefix. */
  readonly warnings: readonly string[];
}

interface Candidate {
  readonly paths: readonly string[];
  readonly dataDir: string;
  /** `undefined` for an agent that was set up by hand, which gets the variables of this shell. */
  readonly layout: Layout | undefined;
}

/** Only for a process that hangs: each extension has a time limit of its own. */
const TIMEOUT_MS = 600_000;
const MARK = '==> ';

/** Composes the agent in a process of its own, as the agent's user: root must not run what that user can change. */
export async function tryVersion({ paths, dataDir, layout }: Candidate, host: SetupHost): Promise<VersionTrial> {
  const [node, ...program] = host.agent;
  const owner = host.uid === 0 && dataDir !== '' ? statSync(dataDir, { throwIfNoEntry: false }) : undefined;
  const options = {
    env: layout === undefined ? host.environment : await readAgentEnvironment(layout, host),
    timeoutMs: TIMEOUT_MS,
    ...(layout && { cwd: '/' }),
    ...(owner && { uid: owner.uid, gid: owner.gid }),
  };
  const args = [...program, ...paths.map((path) => `-config=${resolve(path)}`), '-check-extensions'];
  try {
    const { stdout, stderr, code, signal } = await captureProgram(node, args, options);
    const isComposed = code === 0 && stdout.includes(EXTENSION_CHECK.passed);
    const ended = `an extension has ended the process, with ${signal ?? `exit code ${code}`}`;
    const problem = isComposed ? undefined : (after(MARK, stderr).at(-1) ?? ended);
    return { problem, warnings: after(EXTENSION_CHECK.warning, stdout.toString()) };
  } catch (error) {
    return { problem: `the extensions cannot be checked: ${errorMessage(error)}`, warnings: [] };
  }
}

/** The variables that the agent gets at its next start. A unit may set any, so its running process tells best. */
async function readAgentEnvironment(layout: Layout, host: SetupHost): Promise<SetupHost['environment']> {
  const pid = await findUnitPid(layout, host);
  const text = pid === undefined ? undefined : await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => undefined);
  if (text === undefined) return agentEnvironment(host.environment).env;
  const pairs = text.split('\0').filter((pair) => pair.includes('=') && !pair.startsWith('NOTIFY_SOCKET='));
  return Object.fromEntries(pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]));
}

const after = (mark: string, output: string): readonly string[] =>
  output.split('\n').flatMap((line) => (line.startsWith(mark) ? line.slice(mark.length) : []));
