import { CLOSED_PORTS_FILE, closedPortsTable } from '@steppe/domain/internal';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { failure, type Problem } from '../errors.js';
import type { Layout } from '../plan/layout.js';
import type { Settings } from '../plan/settings.js';
import { isPresent } from './files.js';
import type { SetupHost } from './setup-host.js';

interface Agent {
  readonly layout: Layout;
  readonly settings: Pick<Settings, 'closesPorts' | 'httpPort'>;
}

/** The search path of `sudo` or `su` may lack the directories of system tools. */
const nft = ({ run }: SetupHost, ...args: readonly string[]): ReturnType<SetupHost['run']> =>
  run('env', 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'nft', ...args);

/** Why the machine could not close the ports of an agent with these settings. Changes nothing. */
export async function checkClosing({ closesPorts }: Agent['settings'], host: SetupHost): Promise<readonly Problem[]> {
  const { isOk, output } = closesPorts ? await nft(host, 'list', 'tables') : { isOk: true, output: '' };
  if (isOk) return [];
  const remedy = host.uid === 0 ? 'Install the package nftables' : 'Use sudo';
  return [
    {
      cause: `The agent's ports cannot be closed, because nft does not work: ${output.split('\n')[0]}`,
      remedy: `${remedy}, or pass -close-ports=false.`,
    },
  ];
}

/** @throws SETUP_FAILED if a running agent should have closed its ports, and has not */
export async function requireClosedPorts({ layout, settings }: Agent, host: SetupHost): Promise<void> {
  if (!settings.closesPorts || (await nft(host, 'list', 'table', 'inet', closedPortsTable(settings.httpPort))).isOk)
    return;
  throw failure(
    `The ${layout.role} runs, but has not closed its ports. Its log has the cause.\nRemove that and restart the agent, or repeat this command with -close-ports=false.`,
  );
}

/** Deletes the firewall table of a stopped agent. @returns what was kept */
export async function openPorts({ layout, settings }: Agent, host: SetupHost): Promise<readonly string[]> {
  const file = join(layout.dataDir, CLOSED_PORTS_FILE);
  if (!settings.closesPorts && !isPresent(file)) return [];
  const table = `table inet ${closedPortsTable(settings.httpPort)}`;
  // Adding it first makes the deletion succeed if there is none.
  if (!(await nft(host, `add ${table}; delete ${table}`)).isOk)
    return [`the nftables ${table}: nft could not delete it`];
  rmSync(file, { force: true });
  host.print(`Removed the firewall rules that closed the ports of the ${layout.role}.`);
  return [];
}
