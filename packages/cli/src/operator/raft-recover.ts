import { RecoveryRequest, type RecoveryAnswer } from '@steppe/etcd-members';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { defineCommand } from '../shared/command.js';

const POLL_MS = 100;
/** Timeout for a running agent to accept the request. */
const ACCEPT_MS = 8_000;
const RESULT_MS = 90_000;

export const raftRecover = defineCommand({
  flags: {},
  takes: '<data directory>',
  help: 'Recovers a region that has permanently lost quorum, from the data of the local server. Other servers rejoin when they start.',
  run: async ({ args, io }) => {
    const [directory] = args;
    if (args.length !== 1 || directory === undefined)
      throw new Error('This command takes one argument: <data directory>');
    const member = [join(directory, 'server', 'etcd'), join(directory, 'etcd')].find((path) => existsSync(path));
    if (member === undefined) {
      throw new Error(`${directory} is not the data_dir of a server with replicated state`);
    }
    const { refusal } = await answerTo(new RecoveryRequest(member), directory);
    if (refusal !== undefined) throw new Error(`Nothing was changed: ${refusal}`);
    io.writeOut('The region was recovered from the data of this server.\n');
    return 0;
  },
});

async function answerTo(request: RecoveryRequest, directory: string): Promise<RecoveryAnswer> {
  request.make();
  await until(ACCEPT_MS, () => !request.isPending);
  if (request.isPending) {
    request.withdraw();
    throw new Error(`No agent is running with the data_dir ${directory}: start it, and run this command again`);
  }
  await until(RESULT_MS, () => request.answer !== undefined);
  if (request.answer === undefined) throw new Error('Timed out waiting for the agent to recover; check its log');
  return request.answer;
}

async function until(withinMs: number, condition: () => boolean): Promise<void> {
  for (let waitedMs = 0; waitedMs < withinMs && !condition(); waitedMs += POLL_MS) await pause(POLL_MS);
}
