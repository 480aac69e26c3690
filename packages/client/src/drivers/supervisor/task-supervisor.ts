// Process that runs the tasks of a node separately from the agent, so that they survive it. Its argument is the directory
// of its socket.
import { SystemClock } from '@steppe/runtime';
import { closeInheritableDescriptors, jsonLine, jsonLines } from '@steppe/runtime/internal';
import { rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { NodeSupervisor } from './node-supervisor.js';
import { PipeStore } from './pipe-store.js';
import type { SupervisorResponse, SupervisorRequest } from './supervised-command.js';
import { SOCKET_NAME } from './supervisor-socket.js';
import { findSystemTools } from '../../host/system-tools.js';

/** An agent that takes longer to connect starts another supervisor. */
const FIRST_CONNECTION_MS = 3_000;

closeInheritableDescriptors();
// Signals that terminate the agent must not terminate the tasks.
for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM', 'SIGPIPE'] as const) process.on(signal, () => undefined);

const [directory = '.'] = process.argv.slice(2);
process.title = `steppe-task-supervisor ${directory}`;
// Uses a relative path, because socket paths must be short.
process.chdir(directory);
const agents = new Set<Socket>();
const pipes = new PipeStore('.');
const clock = new SystemClock();
const supervisor = new NodeSupervisor({
  clock,
  pipes,
  tools: findSystemTools(),
  onIdle: endWhenUnused,
});

function endWhenUnused(): void {
  if (agents.size > 0 || !supervisor.isIdle) return;
  try {
    pipes.removeAll();
  } catch {
    // The directory was removed together with its agent.
  }
  process.exit(0);
}

async function answer(request: SupervisorRequest): Promise<SupervisorResponse> {
  try {
    return request.kind === 'start'
      ? { kind: 'started', record: await supervisor.start(request.command) }
      : { kind: 'ended', exit: await supervisor.exit(request.notes, request.run) };
  } catch (error) {
    return { kind: 'failed', message: (error as Error).message };
  }
}

async function reply(agent: Socket, request: SupervisorRequest): Promise<void> {
  const text = jsonLine({ id: request.id, ...(await answer(request)) });
  if (agent.writable) agent.write(text);
}

function serve(agent: Socket): void {
  agents.add(agent);
  agent.on(
    'data',
    jsonLines((request) => void reply(agent, request as SupervisorRequest)),
  );
  agent.on('error', () => undefined);
  agent.once('close', () => {
    agents.delete(agent);
    endWhenUnused();
  });
}

/** Whether another supervisor is already listening. */
const isTaken = (): Promise<boolean> =>
  new Promise((resolve) => {
    const other = connect(SOCKET_NAME, () => {
      other.destroy();
      resolve(true);
    });
    other.once('error', () => resolve(false));
  });

if (await isTaken()) process.exit(0);
rmSync(SOCKET_NAME, { force: true });
pipes.removeStale();
// The agent may have stopped meanwhile. Then nobody reads the output, and no connection ever closes.
process.stdout.on('error', () => undefined);
clock.setTimer(FIRST_CONNECTION_MS, endWhenUnused);
// The agent that started this process waits for this output.
createServer(serve).listen(SOCKET_NAME, () => process.stdout.end('ready\n'));
