import { readMountpoints, removePath, uninstallNode } from '@steppe/agent-core/internal';
import { LEAVE_COMMAND, leaveCluster } from '@steppe/setup/internal';
import { defineCommand } from '../shared/command.js';
import { hostOf } from './init-and-join.js';

export const leave = defineCommand({
  ...LEAVE_COMMAND,
  run: async ({ flags, io }) => {
    await leaveCluster(flags, { ...hostOf(io), readMountpoints, removePath, uninstallNode });
    return 0;
  },
});
