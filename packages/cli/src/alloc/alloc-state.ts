import type { Allocation } from '@steppe/api';

/** Whether the client status is terminal: no task of the allocation runs or will run. */
export const isClientTerminal = ({ ClientStatus }: Pick<Allocation, 'ClientStatus'>): boolean =>
  ['complete', 'failed', 'lost'].includes(ClientStatus);
