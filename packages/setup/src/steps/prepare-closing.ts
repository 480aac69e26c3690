import { openPorts } from '../machine/closed-ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { allowFirewall, isUnitActive, restartUnit } from '../machine/systemd.js';
import type { StartFacts } from '../plan/start-plan.js';
import type { Installation } from './installation.js';

/** Gives the unit of a server the right to close its ports if `close_ports` is set, and otherwise takes it away. */
export async function prepareClosing(agent: Installation, facts: StartFacts, host: SetupHost): Promise<void> {
  const { layout, settings } = agent;
  if (layout.role !== 'server' || !facts.wantsSystemd) return;
  if (!(await allowFirewall(settings.closesPorts, host))) return;
  // A running server has started with the former right, as after an edit of its configuration.
  if (facts.wantsStart && (await isUnitActive(layout, host))) await restartUnit(layout, host);
  // It can no longer do that itself.
  if (!settings.closesPorts) for (const kept of await openPorts(agent, host)) host.warn(`Kept ${kept}.`);
}
