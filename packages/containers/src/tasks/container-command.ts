import type { RunningCommand, TaskCommand } from '@steppe/client';
import { sleep, type Clock } from '@steppe/runtime';
import { readFileSync } from 'node:fs';
import { PassThrough, type Duplex } from 'node:stream';
import type { Engine } from '../engine/engine.js';
import { FrameDecoder } from '../logs/log-decoder.js';

export interface ContainerCommandDeps {
  readonly engine: Engine;
  readonly clock: Clock;
}

const POLL_MS = 50;

/** Executes a command in a running container. */
export async function execInContainer(
  containerId: string,
  command: TaskCommand,
  { engine, clock }: ContainerCommandDeps,
): Promise<RunningCommand> {
  const id = await engine.createCommand(containerId, command);
  const connection = await engine.startCommand(id, command);
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const copied = copyOutput(connection, command, { stdout, stderr });
  return {
    // Ending it half-closes the connection.
    stdin: connection,
    stdout,
    stderr,
    exitCode: copied.then(() => exitCodeOf(id, { engine, clock })),
    resize: (size) => engine.resizeCommand(id, size),
    kill: async () => {
      const { isRunning, pid } = await engine.command(id);
      connection.destroy();
      if (isRunning && pid > 0) tryToKill(pid, containerId);
    },
  };
}

/** The command may exit a little after its output has ended. */
async function exitCodeOf(id: string, { engine, clock }: ContainerCommandDeps): Promise<number> {
  let command = await engine.command(id);
  while (command.isRunning) {
    await sleep(clock, POLL_MS);
    command = await engine.command(id);
  }
  return command.exitCode;
}

async function copyOutput(
  connection: Duplex,
  { hasTerminal }: TaskCommand,
  outputs: Readonly<Record<'stdout' | 'stderr', PassThrough>>,
): Promise<void> {
  const decoder = new FrameDecoder();
  try {
    for await (const chunk of connection) {
      const data = Buffer.from(chunk);
      const parts = hasTerminal ? [{ stream: 'stdout', data } as const] : decoder.add(data);
      for (const part of parts) {
        const output = outputs[part.stream];
        if (!output.write(part.data)) await new Promise((resolve) => output.once('drain', resolve));
      }
    }
  } catch {
    // The connection was lost. The exit code tells how the command ended.
  } finally {
    for (const output of Object.values(outputs)) output.end();
  }
}

/** Engines have no API for killing an exec instance. */
function tryToKill(pid: number, containerId: string): void {
  try {
    // With a remote engine, the pid belongs to another process.
    const isHere = readFileSync(`/proc/${pid}/cgroup`, 'utf8').includes(containerId);
    if (isHere) process.kill(pid, 'SIGKILL');
  } catch {
    // It has exited, or the agent lacks permission.
  }
}
