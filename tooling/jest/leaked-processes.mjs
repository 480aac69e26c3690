// Finds and ends the processes that a test file has left running, on Linux.
//
// Tasks and daemons leave their parent, their session and their environment behind, but they keep its resource limits. Linux no
// longer enforces the limit on file locks, so a random value of it identifies the descendants of one test file and nothing else.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

/** How long processes that are already stopping get to exit. */
const GRACE_MS = 2_000;
const POLL_MS = 50;

/** Marks the processes that this one starts from now on. Returns the mark, or `undefined` if the system has no `prlimit`. */
export function markDescendants() {
  const mark = randomInt(2 ** 40, 2 ** 48);
  return spawnSync('prlimit', [`--pid=${process.pid}`, `--locks=${mark}:`]).status === 0 ? mark : undefined;
}

/** Kills the processes that have a mark, and names each on standard error. */
export async function reapDescendants(mark, testPath) {
  // A supervisor waits for the process that embeds its client, which is Jest. Its tasks would still count as leaked.
  for (const { pid, command } of findMarked(mark)) if (command.startsWith('steppe-task-supervisor ')) kill(pid);
  const deadline = performance.now() + GRACE_MS;
  let leaked = findMarked(mark);
  while (leaked.length > 0 && performance.now() < deadline) {
    await delay(POLL_MS);
    leaked = findMarked(mark);
  }
  const killed = new Set();
  // A process can fork between the search and the signal.
  while (leaked.length > 0) {
    for (const { pid, command } of leaked) {
      process.stderr.write(`LEAK ${testPath} left process ${pid} running: ${command.slice(0, 200)}\n`);
      kill(pid);
      killed.add(pid);
    }
    await delay(POLL_MS);
    leaked = findMarked(mark).filter(({ pid }) => !killed.has(pid));
  }
}

function findMarked(mark) {
  const limit = new RegExp(`^Max file locks +${mark} `, 'm');
  const marked = readdirSync('/proc')
    .map(Number)
    .filter((pid) => pid > 0 && pid !== process.pid && limit.test(readProcFile(pid, 'limits')))
    .map((pid) => ({ pid, command: readProcFile(pid, 'cmdline').replaceAll(/[\0\n]/g, ' ') }));
  // Zombies are told by their state, because the command line is also empty during an exec.
  return marked.filter(({ pid }) => /^State:\t[^XZ]/m.test(readProcFile(pid, 'status')));
}

/** Returns an empty text if the process has exited or is hidden. */
function readProcFile(pid, name) {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

function kill(pid) {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}
