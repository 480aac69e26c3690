import { token } from '@steppe/runtime/di';
import type * as networks from '../networks/task-name-server.js';

/** Port: the agent's DNS server for tasks; `undefined` if it is turned off. */
export type TaskNameServer = networks.TaskNameServer | undefined;
export const TaskNameServer = token<TaskNameServer>('@steppe/client/TaskNameServer');
