import { findExposure } from '@steppe/runtime/internal';
import {
  chmodSync,
  chownSync,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { failure, type Problem } from '../errors.js';
import type { Layout } from '../plan/layout.js';
import {
  CLOSED_PORTS_DROP_IN,
  nodeOfUnit,
  PROGRAMS_DIR,
  UNIT_MARK,
  UNITS,
  unitText,
  unusablePrograms,
  withPrograms,
} from '../plan/units.js';
import { createFile, ensureDirectory, isPresent, isPublic, readIfPresent, rewriteFile } from './files.js';
import { executableOf } from './processes.js';
import type { SetupHost } from './setup-host.js';

const USER = 'steppe';

const installedFile = (unit: string): string => `/etc/systemd/system/${unit}.service`;
/** The bundle of each program has a copy of `packaging/systemd`. */
const shippedFile = (unit: string, { agent }: SetupHost): string =>
  join(dirname(agent[1]), 'systemd', `${unit}.service`);
const DROP_IN = `${installedFile(UNITS.server[0])}.d/close-ports.conf`;
const isOurs = (unit: string): boolean => readIfPresent(installedFile(unit))?.startsWith(UNIT_MARK) === true;

export const unitOf = ({ role }: Layout): string => UNITS[role][0];

/** Whether the agent has a unit, even one that was installed by hand. */
export const hasUnit = (layout: Layout): boolean => layout.isSystem && isPresent(installedFile(unitOf(layout)));

export async function isUnitActive(layout: Layout, host: SetupHost): Promise<boolean> {
  return hasUnit(layout) && (await host.run('systemctl', 'is-active', '--quiet', unitOf(layout))).isOk;
}

/**
 * Checks that systemd can run the agent.
 * @param programs - other programs that the unit must be able to run
 */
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
    createFile(
      installedFile(unit),
      unitText(readFileSync(shippedFile(unit, host), 'utf8'), unitCommand(layout, host)),
      0o644,
    );
    host.print(`Installed ${installedFile(unit)}.`);
  }
}

/**
 * Updates the paths in the units that no longer exist. An upgrade from a directory of `steppe machine` updates all
 * paths.
 */
export async function updateUnits(layout: Layout, isUpgrade: boolean, host: SetupHost): Promise<void> {
  let hasChanged = false;
  for (const file of installedUnits(layout).filter(isOurs).map(installedFile)) {
    if (!rewriteFile(file, updatedUnit(file, layout, isUpgrade, host))) continue;
    host.print(`Updated ${file}.`);
    hasChanged = true;
  }
  if (hasChanged) await mustRun(host, 'systemctl', 'daemon-reload');
}

/**
 * Grants or revokes the capability of a server's unit to change the firewall.
 * @returns whether anything has changed
 */
export async function allowFirewall(isAllowed: boolean, host: SetupHost): Promise<boolean> {
  if (isAllowed === isPresent(DROP_IN)) return false;
  if (isAllowed) {
    ensureDirectory(dirname(DROP_IN), 0o755);
    createFile(DROP_IN, CLOSED_PORTS_DROP_IN, 0o644);
  } else {
    rmSync(DROP_IN);
    if (readdirSync(dirname(DROP_IN)).length === 0) rmdirSync(dirname(DROP_IN));
  }
  host.print(`${isAllowed ? 'Installed' : 'Removed'} ${DROP_IN}.`);
  await mustRun(host, 'systemctl', 'daemon-reload');
  return true;
}

/** Whether an upgrade would give the running agent this process's Node.js in place of another. */
export async function runsOtherNode(layout: Layout, host: SetupHost): Promise<boolean> {
  if (!isOurs(unitOf(layout))) return false;
  const [own] = host.agent;
  const next = nodeOfUnit(updatedUnit(installedFile(unitOf(layout)), layout, true, host));
  const pid = await findUnitPid(layout, host);
  return next !== undefined && pid !== undefined && leadsTo(next, own) && (executableOf(pid) ?? own) !== own;
}

export async function findUnitPid(layout: Layout, host: SetupHost): Promise<string | undefined> {
  const shown = hasUnit(layout) ? await host.run('systemctl', 'show', '-p', 'MainPID', unitOf(layout)) : undefined;
  return /^MainPID=([1-9]\d*)$/m.exec(shown?.output ?? '')?.[1];
}

const updatedUnit = (file: string, layout: Layout, isUpgrade: boolean, host: SetupHost): string =>
  withPrograms(
    readFileSync(file, 'utf8'),
    unitCommand(layout, host),
    (path, replacement) => (!existsSync(path) || (isUpgrade && isVersioned(host))) && isUsable(layout, replacement),
  );

/** Returns the command of a unit. It prefers a link to Node.js, which outlives the directory of any one version. */
function unitCommand(layout: Layout, host: SetupHost): readonly string[] {
  const [node, ...program] = host.agent;
  const directories = isVersioned(host) ? [] : (host.environment['PATH'] ?? '').split(':');
  // Only /usr and /opt are searched, because version managers keep the links for a single shell in /run.
  const links = directories.filter((path) => /^\/(?:usr|opt)\//.test(path)).map((path) => join(path, 'node'));
  return [links.find((link) => leadsTo(link, node) && isUsable(layout, link)) ?? node, ...program];
}

const isVersioned = ({ agent }: SetupHost): boolean => agent[1].startsWith(`${PROGRAMS_DIR}/versions/`);
const leadsTo = (path: string, target: string): boolean => existsSync(path) && realpathSync(path) === target;
const isUsable = ({ role }: Layout, path: string): boolean =>
  unusablePrograms(role, [path, realpathSync(path)], { isPublic, exposureOf: findExposure }).length === 0;

export async function startUnit(layout: Layout, host: SetupHost): Promise<void> {
  await mustRun(host, 'systemctl', 'daemon-reload');
  const { isOk, output } = await host.run('systemctl', 'enable', '--now', unitOf(layout));
  if (!isOk) throw failure(`The unit ${unitOf(layout)} did not start: ${output}\n\n${await readUnitLog(layout, host)}`);
}

export async function restartUnit(layout: Layout, host: SetupHost): Promise<void> {
  // An interrupted run may have changed the unit.
  await mustRun(host, 'systemctl', 'daemon-reload');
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
  for (const unit of installedUnits(layout)) {
    if (unit === unitOf(layout)) await stopUnit(layout, host);
    else if ((await host.run('systemctl', 'is-active', '--quiet', unit)).isOk) {
      // The unit of the tasks refuses `systemctl stop`, but gives way to one that conflicts with it.
      const relations = ['Conflicts', 'After'].map((key) => `--property=${key}=${unit}.service`);
      await mustRun(host, 'systemd-run', '--service-type=oneshot', ...relations, '/bin/true');
    }
  }
}

/** Removes the units that `init` or `join` has installed. @returns what was kept */
export async function removeUnits(layout: Layout, host: SetupHost): Promise<readonly string[]> {
  if (layout.role === 'server' && hasUnit(layout)) await allowFirewall(false, host);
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
