import { BUILD } from '@steppe/agent-core';
import { RESTART_LINK } from '@steppe/agent-core/internal';
import { findEtcd } from '@steppe/etcd-members/internal';
import {
  createProcessHost,
  INIT_FLAGS,
  initCluster,
  JOIN_COMMAND,
  joinCluster,
  START_COMMAND,
  startMachine,
  type SetupHost,
} from '@steppe/setup/internal';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand } from '../shared/command.js';

export const hostOf = ({ environment, writeOut, writeError, input }: CliIo): SetupHost =>
  createProcessHost({
    version: BUILD.steppeVersion,
    environment,
    writeOut,
    writeError,
    input,
    restartLink: RESTART_LINK,
    findEtcd: async (path) => (await findEtcd('etcd', path)).program,
  });

export const init = defineCommand({
  flags: INIT_FLAGS,
  takes: '',
  help: 'Sets up and starts the first server of a cluster with TLS and ACLs, and prints the commands that add other machines. Can be repeated. For an example job, see `steppe job init`.',
  run: async ({ flags, io }) => {
    if (flags.restore === undefined) await initCluster(flags, hostOf(io));
    else await (await import('./restore-cluster.js')).restoreCluster(flags.restore, { flags, io }, hostOf(io));
    return 0;
  },
});

export const join = defineCommand({
  ...JOIN_COMMAND,
  run: async ({ flags, args, io }) => {
    await joinCluster(flags, args, hostOf(io));
    return 0;
  },
});

export const start = defineCommand({
  ...START_COMMAND,
  help: `${START_COMMAND.help} With the name of a job, this is \`steppe job start\`.`,
  run: async ({ flags, io }) => {
    await startMachine(flags, hostOf(io));
    return 0;
  },
});
