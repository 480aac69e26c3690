import { isolatedPlacementRules, loadExtensions } from '@steppe/extension/internal';
import type { PlacementRule, SchedulerDeps } from '@steppe/scheduler';
import type { ThreadRules } from './thread-messages.js';

/** Loads extensions in a scheduler thread, and returns their placement rules. */
export async function loadThreadRules(
  { extensions, roles }: ThreadRules,
  deps: Required<Pick<SchedulerDeps, 'clock' | 'random' | 'logger'>>,
): Promise<readonly PlacementRule[]> {
  const loaded = await loadExtensions(extensions, { runsIn: 'scheduler', roles });
  return loaded.flatMap((extension) => isolatedPlacementRules(extension, deps));
}
