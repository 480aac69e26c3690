import { openPorts } from '../machine/closed-ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { allowFirewall, isUnitActive, restartUnit } from '../machine/systemd.js';
import type { StartFacts } from '../plan/start-plan.js';
import type { Installation } from './installation.js';

/** Grants a server's unit the capability to close its ports if `close_ports` is set, and otherwise revokes it. */
export async function updateFirewallCapability(agent: Installation, facts: StartFacts, host: SetupHost): Promise<void> {
  const { layout, settings } = agent;
  if (layout.role !== 'server' || !facts.wantsSystemd) return;
  if (!(await allowFirewall(settings.closesPorts, host))) return;
  // A running server is restarted, because it has started with the former capabilities.
  if (facts.wantsStart && (await isUnitActive(layout, host))) await restartUnit(layout, host);
  // The server has lost the capability to delete its firewall table, so this command deletes it.
  if (!settings.closesPorts) for (const kept of await openPorts(agent, host)) host.warn(`Kept ${kept}.`);
}
