// Entry point of `etcd-keeper`, which runs a server's etcd member outside the agent so that it survives agent restarts.
// The only argument is the member's directory.
import { SystemClock } from '@steppe/runtime';
import { rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { EtcdSupervisor } from './etcd-supervisor.js';
import { SUPERVISOR_SOCKET } from './supervisor-messages.js';

const [directory = '.'] = process.argv.slice(2);
process.title = `steppe-etcd-keeper ${directory}`;
// Socket paths have a length limit, so all of them are relative.
process.chdir(directory);
const supervisor = new EtcdSupervisor({ clock: new SystemClock(), onEnd: () => process.exit(0) });
// This process is detached from the agent's terminal. SIGINT and SIGTERM come from service managers that stop every
// process of a service.
for (const signal of ['SIGHUP', 'SIGPIPE'] as const) process.on(signal, () => undefined);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void supervisor.end());

/** Whether another supervisor is already listening. */
const isTaken = (): Promise<boolean> =>
  new Promise((resolve) => {
    const other = connect(SUPERVISOR_SOCKET, () => {
      other.destroy();
      resolve(true);
    });
    other.once('error', () => resolve(false));
  });

if (await isTaken()) process.exit(0);
rmSync(SUPERVISOR_SOCKET, { force: true });
// The agent that started this process waits for this output.
createServer((agent) => supervisor.serve(agent)).listen(SUPERVISOR_SOCKET, () => process.stdout.end('ready\n'));
