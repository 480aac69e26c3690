import { silentLogger } from '@steppe/runtime';
import { runProgram } from '../host/run-program.js';
import { bridgesOf, type BridgeOptions } from '../networks/bridge-options.js';
import { readLinks } from '../networks/links.js';
import { NamespaceNetworks, natTableOf } from '../networks/namespace-networks.js';
import { runNftScript } from '../networks/nft-script.js';
import { deletion } from '../networks/private/filter-table.js';
import { privateTableOf } from '../networks/private/private-record.js';

/** A program that is not installed has created nothing. */
const query = (program: string, ...args: readonly string[]): Promise<string> =>
  runProgram(program, args).catch(() => '');

/** Removes a node's namespaces, and its bridge and firewall rules unless others use them. @returns what was kept */
export async function removeNetworks(nodeId: string, options: BridgeOptions): Promise<readonly string[]> {
  await new NamespaceNetworks({ run: runProgram, logger: silentLogger }).removeOthers(nodeId, new Set());
  if ((await query('nft', 'list', 'tables', 'inet')).includes(privateTableOf(nodeId)))
    await runNftScript(runProgram, deletion(privateTableOf(nodeId)));
  const links = await readLinks(runProgram).catch(() => []);
  const { ofAgent, ofEngine } = bridgesOf(options);
  const kept: string[] = [];
  for (const bridge of [ofAgent, ofEngine]) {
    // Some engines choose the name of the interface themselves.
    const link = links.find(
      ({ kind, name, addresses }) =>
        kind === 'bridge' && (bridge === ofAgent ? name === bridge.name : addresses.includes(bridge.gateway)),
    );
    const { name } = link ?? bridge;
    const ports = links.filter(({ master }) => master === name).map((port) => port.name);
    if (ports.length > 0) {
      kept.push(`the bridge ${name} and its firewall rules: still used by ${ports.join(', ')}`);
      continue;
    }
    const table = bridge === ofAgent ? natTableOf(name) : `steppe-engine-${bridge.name}`;
    if ((await query('nft', 'list', 'table', 'ip', table)) !== '')
      await runProgram('nft', ['delete', 'table', 'ip', table]);
    await removeIptablesRules(name, bridge.gateway);
    if (link === undefined) continue;
    await query('firewall-cmd', '--zone=trusted', `--remove-interface=${name}`);
    if (bridge === ofAgent) await runProgram('ip', ['link', 'delete', 'dev', name]);
    else
      kept.push(`the container engine's network: remove it with \`docker network rm ${bridge.name}\`, or with podman`);
  }
  return kept;
}

async function removeIptablesRules(bridge: string, gateway: string): Promise<void> {
  // Listing the legacy table would create it.
  const hasLegacy = (await query('cat', '/proc/net/ip_tables_names')).includes('filter');
  for (const program of ['iptables', 'iptables-nft', ...(hasLegacy ? ['iptables-legacy'] : [])]) {
    for (const line of (await query(program, '-w', '-S')).split('\n')) {
      const rule = line.replaceAll('"', '').split(' ').slice(1);
      const isOwn =
        rule.includes(`steppe:${bridge}`) || (rule.includes('steppe:dns') && rule.includes(`${gateway}/32`));
      if (isOwn) await runProgram(program, ['-w', '-D', ...rule]);
    }
  }
}
