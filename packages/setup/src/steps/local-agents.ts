import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { callAgent } from '../cluster/agent-api.js';
import { failure, refusal } from '../errors.js';
import { readBackgroundPid, stopBackground } from '../machine/background.js';
import { findAddressProblem } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { hasUnit, isUnitActive, stopUnit } from '../machine/systemd.js';
import { layoutOf } from '../plan/layout.js';
import { localAddress } from '../plan/settings.js';
import type { Runner } from '../plan/start-plan.js';
import { readInstallation, type Installation } from './installation.js';

/** The agents that `init` and `join` have set up on this machine; the server is first. @throws SETUP_REFUSED */
export const findInstallations = (dir: string | undefined, host: SetupHost): readonly Installation[] =>
  (['server', 'client'] as const).flatMap((role) => readInstallation(layoutOf(role, dir, host), host) ?? []);

/** @throws SETUP_REFUSED if there are none */
export function requireInstallations(dir: string | undefined, host: SetupHost): readonly Installation[] {
  const found = findInstallations(dir, host);
  if (found.length > 0) return found;
  throw refusal({
    cause: `${layoutOf('client', dir, host).configDir} has no agent from \`steppe init\` or \`steppe join\`.`,
    remedy: 'Run this command as the user who set the machine up, and with the same -dir.',
  });
}

/** Finds the runner of the agent; `undefined` if the agent is stopped. */
export async function findRunner({ layout, settings }: Installation, host: SetupHost): Promise<Runner | undefined> {
  if (readBackgroundPid(layout) !== undefined) return 'background';
  if (await isUnitActive(layout, host)) return 'systemd';
  // Another machine may have the address by now, or none.
  if ((await findAddressProblem(settings.bind)) !== undefined) return undefined;
  const api = { host: localAddress(settings), port: settings.httpPort };
  const reply = await callAgent(api, '/v1/agent/health').catch(() => undefined);
  // Its key identifies the agent even if the certificate has expired.
  return reply?.certificate?.checkPrivateKey(createPrivateKey(readFileSync(layout.key))) ? 'other' : undefined;
}

/** Stops the agent, if it runs, and its etcd member. Tasks keep running, and a unit stays enabled. @throws SETUP_FAILED */
export async function stopAgent(installation: Installation, host: SetupHost): Promise<void> {
  const { layout } = installation;
  if ((await findRunner(installation, host)) === 'other')
    throw failure(`The agent of ${layout.config} was started by other means. Stop it, and repeat this command.`);
  // A unit that keeps failing is not active, but would start again.
  if (hasUnit(layout)) await stopUnit(layout, host);
  await stopBackground(layout, host);
}
