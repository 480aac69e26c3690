import { findExposure } from '@steppe/runtime/internal';
import { chmodSync, chownSync, existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { failure, type Problem } from '../errors.js';
import type { Layout } from '../plan/layout.js';
import { UNIT_MARK, UNITS, unitText, unusablePrograms } from '../plan/units.js';
import { createFile, isPresent, isPublic, readIfPresent } from './files.js';
import type { SetupHost } from './setup-host.js';

const USER = 'steppe';

const installedFile = (unit: string): string => `/etc/systemd/system/${unit}.service`;
/** The bundle of each program has a copy of `packaging/systemd`. */
const shippedFile = (unit: string, { agent }: SetupHost): string =>
  join(dirname(agent[1]), 'systemd', `${unit}.service`);
const isOurs = (unit: string): boolean => readIfPresent(installedFile(unit))?.startsWith(UNIT_MARK) === true;

export const unitOf = ({ role }: Layout): string => UNITS[role][0];

/** Whether the agent has a unit, even one that was installed by hand. */
export const hasUnit = (layout: Layout): boolean => layout.isSystem && isPresent(installedFile(unitOf(layout)));

export async function isUnitActive(layout: Layout, host: SetupHost): Promise<boolean> {
  return hasUnit(layout) && (await host.run('systemctl', 'is-active', '--quiet', unitOf(layout))).isOk;
}

/** @param programs - besides the agent's, that the unit must be able to run */
export function checkSystemd(
  layout: Layout,
  { isRepeat, programs }: { readonly isRepeat: boolean; readonly programs: readonly string[] },
  host: SetupHost,
): readonly Problem[] {
  if (!layout.isSystem) {
    const cause = '-systemd needs root, and the directories that the units name.';
    return [{ cause, remedy: host.uid === 0 ? 'Leave out -dir or -systemd.' : 'Use sudo, without -dir.' }];
  }
  const units = UNITS[layout.role];
  const missing = units.filter((unit) => !isPresent(installedFile(unit)));
  const foreign = units.filter((unit) => !isRepeat && !missing.includes(unit) && !isOurs(unit));
  const [node, program] = host.agent;
  return [
    ...(existsSync('/run/systemd/system') ? [] : [{ cause: 'systemd is not running.', remedy: 'Leave out -systemd.' }]),
    ...foreign.map((unit) => ({ cause: `${installedFile(unit)} exists already.`, remedy: 'Move it away.' })),
    ...missing
      .filter((unit) => !existsSync(shippedFile(unit, host)))
      .map((unit) => ({ cause: `${shippedFile(unit, host)} is missing.`, remedy: 'Install Steppe from its tarball.' })),
    ...(missing.length > 0
      ? unusablePrograms(layout.role, [node, program, ...programs], { isPublic, exposureOf: findExposure })
      : []),
  ];
}

/** Installs the units that are missing. systemd itself hands the data directory to their user. */
export async function installUnits(layout: Layout, host: SetupHost): Promise<void> {
  if (layout.role === 'server') await admitUser(layout, host);
  for (const unit of UNITS[layout.role].filter((name) => !isPresent(installedFile(name)))) {
    createFile(installedFile(unit), unitText(readFileSync(shippedFile(unit, host), 'utf8'), host.agent), 0o644);
    host.print(`Installed ${installedFile(unit)}.`);
  }
}

export async function startUnit(layout: Layout, host: SetupHost): Promise<void> {
  await mustRun(host, 'systemctl', 'daemon-reload');
  const { isOk, output } = await host.run('systemctl', 'enable', '--now', unitOf(layout));
  if (!isOk) throw failure(`The unit ${unitOf(layout)} did not start: ${output}\n\n${await readUnitLog(layout, host)}`);
}

export async function restartUnit(layout: Layout, host: SetupHost): Promise<void> {
  const { isOk, output } = await host.run('systemctl', 'restart', unitOf(layout));
  if (!isOk)
    throw failure(`The unit ${unitOf(layout)} did not restart: ${output}\n\n${await readUnitLog(layout, host)}`);
}

export async function stopUnit(layout: Layout, host: SetupHost): Promise<void> {
  await mustRun(host, 'systemctl', 'stop', unitOf(layout));
}

const installedUnits = ({ role, isSystem }: Layout): readonly string[] =>
  UNITS[role].filter((unit) => isSystem && isPresent(installedFile(unit)));

/** Stops the units, and keeps them from starting at boot. */
export async function disableUnits(layout: Layout, host: SetupHost): Promise<void> {
  if (hasUnit(layout)) await mustRun(host, 'systemctl', 'disable', unitOf(layout));
  for (const unit of installedUnits(layout)) await mustRun(host, 'systemctl', 'stop', unit);
}

/** Removes the units that `init` or `join` has installed. @returns what was kept */
export async function removeUnits(layout: Layout, host: SetupHost): Promise<readonly string[]> {
  const own = installedUnits(layout).filter(isOurs).map(installedFile);
  for (const file of own) {
    rmSync(file);
    host.print(`Removed ${file}.`);
  }
  if (own.length > 0) await mustRun(host, 'systemctl', 'daemon-reload');
  const foreign = [...installedUnits(layout).map(installedFile), ...own.map((file) => `${file}.d`).filter(isPresent)];
  const user = own.length > 0 && layout.role === 'server' ? [`the user ${USER}`] : [];
  return [...foreign.map((path) => `${path}: installed by hand`), ...user];
}

export async function reloadUnit(layout: Layout, host: SetupHost): Promise<void> {
  await mustRun(host, 'systemctl', 'reload', unitOf(layout));
}

export async function readUnitLog(layout: Layout, host: SetupHost): Promise<string> {
  return (await host.run('journalctl', '--no-pager', '--output=cat', '--lines=40', '--unit', unitOf(layout))).output;
}

/** Creates the server's user, and lets it read the configuration and the keys, but not the management token. */
async function admitUser(layout: Layout, host: SetupHost): Promise<void> {
  if (!(await host.run('id', USER)).isOk) {
    await mustRun(host, 'useradd', '--system', '--user-group', '--shell', '/usr/sbin/nologin', USER);
    host.print(`Created the user ${USER}.`);
  }
  const group = Number((await mustRun(host, 'getent', 'group', USER)).split(':')[2]);
  const grant = (path: string, bits: number): void => {
    const { uid, gid, mode } = statSync(path);
    if (gid === group && (mode & bits) === bits) return;
    chownSync(path, uid, group);
    chmodSync(path, mode | bits);
  };
  if (!isPublic(layout.configDir, 0o001)) grant(layout.configDir, 0o010);
  grant(layout.keysDir, 0o010);
  for (const file of [layout.config, layout.ca, layout.key, layout.caKey, layout.stateSecret].filter(existsSync))
    grant(file, 0o040);
}

async function mustRun(host: SetupHost, ...command: Parameters<SetupHost['run']>): Promise<string> {
  const { isOk, output } = await host.run(...command);
  if (!isOk) throw failure(`\`${command.join(' ')}\` failed: ${output}`);
  return output;
}
