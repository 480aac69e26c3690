import { errorMessage } from '@steppe/values';
import type { BridgeSettings } from '../../drivers/group-networks.js';
import type { RunProgram } from '../../host/run-program.js';
import type { Link } from '../links.js';
import type { Problem, RepairLog } from '../repair-log.js';
import { planIptables } from './iptables-rules.js';
import { baseChains, nftRuleSet, type BaseChain } from './nft-rules.js';
import { blockedPaths, namesInterface, trafficOf, type Traffic } from './rule-set.js';

/** Listing the legacy table would create it, so its existence is checked first. */
const FACTS = `
ip -4 route show default
grep -qx filter /proc/net/ip_tables_names && echo has-legacy-table
grep -qx 1 /proc/sys/net/bridge/bridge-nf-call-iptables && echo filters-bridges
true`;
const OPENED = 'firewall opened for group networks';

interface Opening {
  readonly bridge: string;
  readonly traffic: Traffic;
  readonly isOfEngine: boolean;
}

/**
 * Makes the node's firewalls forward the traffic of groups, or warns about the chain that does not. A packet must pass
 * every chain at the forward hook, so a rule in the agent's own table would not help.
 */
export class HostFirewall {
  readonly #run: RunProgram;
  readonly #log: RepairLog;

  constructor({ run, log }: { readonly run: RunProgram; readonly log: RepairLog }) {
    this.#run = run;
    this.#log = log;
  }

  /** Changes nothing that lets the traffic pass already. Never rejects. */
  async open(bridge: BridgeSettings, links: readonly Link[], { isOfEngine = false } = {}): Promise<void> {
    const problems = await this.#attempt(async () => {
      const facts = await this.#run('sh', ['-c', FACTS]);
      const uplink = /\bdev (\S+)/.exec(facts)?.[1] ?? links.find(mayBeUplink)?.name ?? '';
      const traffic = trafficOf(bridge, uplink, facts.includes('filters-bridges'));
      const opening = { bridge: bridge.name, traffic, isOfEngine };
      const found: Problem[] = [];
      if (facts.includes('has-legacy-table')) {
        found.push(
          ...(await this.#attempt(async () => (await this.#inspectIptables('iptables-legacy', opening)) ?? [])),
        );
      }
      // Nodes that run only containers need not have `nft`.
      const listing = await this.#run('nft', ['-j', 'list', 'chains']).catch(() => '{}');
      for (const chain of baseChains(listing, 'forward'))
        found.push(...(await this.#attempt(() => this.#inspectChain(chain, opening))));
      return found;
    });
    this.#log.problems('firewall', problems);
  }

  async #attempt(step: () => Promise<readonly Problem[]>): Promise<readonly Problem[]> {
    try {
      return await step();
    } catch (error) {
      return [{ message: 'failed to check the firewall for group networks', fields: { error: errorMessage(error) } }];
    }
  }

  /** @returns `undefined` if no program can list the rules */
  async #inspectIptables(
    variant: string,
    { bridge, traffic, isOfEngine }: Opening,
  ): Promise<readonly Problem[] | undefined> {
    for (const program of [variant, 'iptables']) {
      const listing = await this.#run(program, ['-w', '-S']).catch(() => '');
      if (!listing.includes('-P FORWARD ')) continue;
      const { commands, opened, blocking } = planIptables(listing, bridge, traffic, isOfEngine);
      const remedy = `accept "-i ${bridge}" and "-o ${bridge} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT" at the start of this chain`;
      const problem = (chain: string, error?: string): Problem =>
        blockedBy(bridge, `${program} ${chain}`, remedy, error);
      if (commands.length > 0) {
        try {
          await this.#run(`${program}-restore`, ['-w', '--noflush'], ['*filter', ...commands, 'COMMIT', ''].join('\n'));
        } catch (error) {
          return [...opened, ...blocking].map((chain) => problem(chain, errorMessage(error)));
        }
        this.#log.changed(OPENED, { bridge, chain: `${program} ${opened.join(', ')}` });
      }
      return blocking.map((chain) => problem(chain));
    }
    return undefined;
  }

  async #inspectChain(chain: BaseChain, opening: Opening): Promise<readonly Problem[]> {
    const { family, table, name } = chain;
    const { bridge, traffic } = opening;
    const isOfIptables = family === 'ip' && table === 'filter' && name === 'FORWARD';
    const handled = isOfIptables ? await this.#inspectIptables('iptables-nft', opening) : undefined;
    if (handled !== undefined) return handled;
    const rules = nftRuleSet(await this.#run('nft', ['-j', 'list', 'table', family, table]), chain);
    const outgoing = blockedPaths(rules, traffic.fromGroups);
    const [path] = [...outgoing, ...blockedPaths(rules, traffic.toGroups)];
    if (path === undefined) return [];
    const blocking = `${family} ${table} ${path.at(-1)?.chain}`;
    if (table !== 'firewalld') {
      const remedy = `add 'iifname "${bridge}" accept', 'oifname "${bridge}" ct state established,related accept' and 'oifname "${bridge}" ct status dnat accept' at the start of the chain ${name}`;
      return [blockedBy(bridge, blocking, remedy)];
    }
    const remedy = `put ${bridge} into a zone of firewalld that forwards its traffic and its ports, such as trusted`;
    // The operator has chosen a zone for the bridge, or has turned off forwarded ports.
    if (outgoing.length === 0 || namesInterface(rules, bridge)) return [blockedBy(bridge, blocking, remedy)];
    try {
      await this.#trust(bridge);
      return [];
    } catch (error) {
      return [blockedBy(bridge, blocking, remedy, errorMessage(error))];
    }
  }

  /** A zone of our own would need a change of the permanent configuration, and a reload that drops others' changes. */
  async #trust(bridge: string): Promise<void> {
    const bus = process.env['DBUS_SYSTEM_BUS_ADDRESS'];
    const variables = bus === undefined ? [] : [`DBUS_SYSTEM_BUS_ADDRESS=${bus}`];
    await this.#run('env', [...variables, 'firewall-cmd', '--zone=trusted', `--add-interface=${bridge}`]);
    this.#log.changed(OPENED, { bridge, firewalld_zone: 'trusted' });
  }
}

/** For nodes without a default route. */
const mayBeUplink = ({ name, kind, addresses }: Link): boolean =>
  name !== 'lo' && kind !== 'bridge' && addresses.length > 0;

const blockedBy = (bridge: string, chain: string, remedy: string, error?: string): Problem => ({
  message: 'a firewall blocks traffic of group networks',
  fields: { bridge, chain, remedy, ...(error === undefined ? {} : { error }) },
});
