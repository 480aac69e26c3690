import { statOf } from '@steppe/runtime';
import { ownLoopbackHost, Program } from '@steppe/testing';
import { fileURLToPath } from 'node:url';

/** The bundled `steppe` program. */
export const MAIN = fileURLToPath(new URL('../../apps/server/dist/bundle/main.mjs', import.meta.url));

export interface AgentProcess {
  readonly url: string;
  readonly pid: number;
  stop(): Promise<void>;
}

/** Runs the bundled agent on its own loopback address, so that its ports are free. */
export async function startAgent(...flags: readonly string[]): Promise<AgentProcess> {
  const host = ownLoopbackHost();
  const program = new Program(MAIN, ['agent', '-dev', `-bind=${host}`, ...flags]);
  await program.waitFor('==> Steppe agent started!');
  return {
    url: `http://${host}:4646`,
    pid: program.pid,
    stop: async () => {
      program.kill('SIGTERM');
      await program.exit;
    },
  };
}

/** User and system time of a process, in hundredths of a second. */
export function cpuTicks(pid: number): number {
  // After the process name, the times are the twelfth and thirteenth fields.
  const fields = statOf(pid) ?? [];
  return Number(fields[11]) + Number(fields[12]);
}
