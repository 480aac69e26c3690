import type { RecoveryAnswer } from '@steppe/etcd-members';
import { RecoveryRequest } from '@steppe/etcd-members';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { defineCommand } from '../shared/command.js';

const POLL_MS = 100;
/** Time until a running agent has accepted the request, in milliseconds. */
const ACCEPT_MS = 8_000;
const ANSWER_MS = 90_000;

export const raftRecover = defineCommand({
  flags: {},
  takes: '<data folder>',
  help: 'Lets a region continue that has lost the majority of its servers for good. It takes the data of the server on which this runs, and other servers join again when they start.',
  run: async ({ args, io }) => {
    const [folder] = args;
    if (args.length !== 1 || folder === undefined) throw new Error('This command takes one argument: <data folder>');
    const member = [join(folder, 'server', 'etcd'), join(folder, 'etcd')].find((path) => existsSync(path));
    if (member === undefined) {
      throw new Error(`${folder} is not the data_dir of a server that stores the state together with others`);
    }
    const { refusal } = await answerTo(new RecoveryRequest(member), folder);
    if (refusal !== undefined) throw new Error(`Nothing was changed: ${refusal}`);
    io.writeOut('The region continues with the data of this server.\n');
    return 0;
  },
});

async function answerTo(request: RecoveryRequest, folder: string): Promise<RecoveryAnswer> {
  request.make();
  await until(ACCEPT_MS, () => !request.isPending);
  if (request.isPending) {
    request.withdraw();
    throw new Error(`No agent is running with the data_dir ${folder}: start it, and run this command again`);
  }
  await until(ANSWER_MS, () => request.answer !== undefined);
  if (request.answer === undefined) throw new Error('The agent has not finished. Its log tells what it does');
  return request.answer;
}

async function until(withinMs: number, condition: () => boolean): Promise<void> {
  for (let waitedMs = 0; waitedMs < withinMs && !condition(); waitedMs += POLL_MS) await pause(POLL_MS);
}
