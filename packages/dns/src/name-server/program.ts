// Process that holds port 53 for the tasks of a node, so that they resolve names without their agent. It ends when it has
// neither an agent nor a task. Its argument is the directory of its socket.
import { sleep, SystemClock, SystemRandom, type ProcessId } from '@steppe/runtime';
import { closeInheritableDescriptors, isSameProcess } from '@steppe/runtime/internal';
import { existsSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { findTaskProcess } from './find-task.js';
import { NameServer } from './name-server.js';
import { FROM_AGENT, receiveMessages, sendMessage, SOCKET_NAME } from './protocol.js';

const CHECK_MS = 250;
/** For the first agent to connect, and for the tasks that a killed agent was starting. */
const GRACE_MS = 3_000;

closeInheritableDescriptors();
const [directory = '.'] = process.argv.slice(2);
process.title = `steppe-name-server ${directory}`;
// Socket paths must be short.
process.chdir(directory);

const clock = new SystemClock();
const server = new NameServer({ clock, random: new SystemRandom() });
let agent: Socket | undefined;
let allocIds: ReadonlySet<string> = new Set();
let task: ProcessId | undefined;
let watching: AbortController | undefined;

async function isNeeded(): Promise<boolean> {
  // After a wipe of the data directory, the next agent cannot reach this process, and needs the port.
  if (!existsSync(SOCKET_NAME)) return false;
  if (task !== undefined && isSameProcess(task)) return true;
  task = await findTaskProcess(allocIds);
  return task !== undefined;
}

/** Exits after the last task, unless an agent connects first. @param onKept - called whenever a task is found */
async function watchTasks(delayMs: number, onKept?: () => void): Promise<void> {
  agent = undefined;
  server.setAgent(undefined);
  watching = new AbortController();
  const { signal } = watching;
  await sleep(clock, delayMs);
  while (!signal.aborted && (await isNeeded().catch(() => true))) {
    onKept?.();
    await sleep(clock, CHECK_MS);
  }
  if (!signal.aborted) process.exit(0);
}

function serve(socket: Socket): void {
  watching?.abort();
  agent?.destroy();
  agent = socket;
  server.setAgent((message) => sendMessage(socket, message));
  receiveMessages(socket, FROM_AGENT, (message) => {
    if (message.kind === 'allocations') allocIds = new Set(message.ids);
    // The agent waits for the connection to close, so that it leaves no unused process behind.
    else if (message.kind === 'stopping') void watchTasks(0, () => socket.destroy());
    else server.receive(message);
  });
  socket.once('close', () => {
    if (agent === socket) void watchTasks(GRACE_MS);
  });
}

rmSync(SOCKET_NAME, { force: true });
// The agent waits for this output, unless it has stopped meanwhile.
process.stdout.on('error', () => undefined);
createServer(serve).listen(SOCKET_NAME, () => process.stdout.end('ready\n'));
void watchTasks(GRACE_MS);
