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

/** Runs nft with a fixed `PATH`, because the one of `sudo` or `su` may lack the directories of system tools. */
const nft = ({ run }: SetupHost, ...args: readonly string[]): ReturnType<SetupHost['run']> =>
  run('env', 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', 'nft', ...args);

/** Checks that nft works if the agent is to close its ports. It changes nothing. */
export async function checkFirewall({ closesPorts }: Agent['settings'], host: SetupHost): Promise<readonly Problem[]> {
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

/**
 * Checks that a running agent with `close_ports` has created its firewall table.
 * @throws SETUP_FAILED otherwise
 */
export async function requireClosedPorts({ layout, settings }: Agent, host: SetupHost): Promise<void> {
  if (!settings.closesPorts || (await nft(host, 'list', 'table', 'inet', closedPortsTable(settings.httpPort))).isOk)
    return;
  throw failure(
    `The ${layout.role} runs, but has not closed its ports. Its log has the cause.\nRemove that and restart the agent, or repeat this command with -close-ports=false.`,
  );
}

/**
 * Deletes the firewall table of a stopped agent.
 * @returns a description of the table if it could not be deleted
 */
export async function openPorts({ layout, settings }: Agent, host: SetupHost): Promise<readonly string[]> {
  const file = join(layout.dataDir, CLOSED_PORTS_FILE);
  if (!settings.closesPorts && !isPresent(file)) return [];
  const table = `table inet ${closedPortsTable(settings.httpPort)}`;
  // The table is added first, so that the deletion also succeeds if it did not exist.
  if (!(await nft(host, `add ${table}; delete ${table}`)).isOk)
    return [`the nftables ${table}: nft could not delete it`];
  rmSync(file, { force: true });
  host.print(`Removed the firewall rules that closed the ports of the ${layout.role}.`);
  return [];
}
