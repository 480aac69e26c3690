import { DEFAULT_SCHEDULER_CONFIGURATION } from '@steppe/domain/internal';
import type { StateStore } from '@steppe/state';
import { SCHEDULER_CONFIGURATION } from '@steppe/state/internal';

const safeguards = {
  holdCsiVolumes: true,
  keepMountFlags: true,
  haltDrains: true,
  haltRestarts: true,
  strictNamespaces: true,
};

export async function enableSafeguards({ state }: { readonly state: StateStore }): Promise<void> {
  await state.transact((tx) => tx.put(SCHEDULER_CONFIGURATION, { ...DEFAULT_SCHEDULER_CONFIGURATION, safeguards }));
}
