import type { Allocation } from './allocation.js';

/** The type of the task event with which a node records that it applies `stop_on_client_after`. */
export const DISCONNECT_STOP_EVENT = 'Disconnected';

/** Whether `stop_on_client_after` has interrupted an allocation. Its node reports it as `complete`, like any stopped one. */
export const hasDisconnectStop = ({ taskStates }: Pick<Allocation, 'taskStates'>): boolean =>
  Object.values(taskStates).some(({ events }) => events.some(({ type }) => type === DISCONNECT_STOP_EVENT));
