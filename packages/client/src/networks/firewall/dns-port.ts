import { errorMessage } from '@steppe/values';
import type { BridgeSettings } from '../../drivers/group-networks.js';
import type { RunProgram } from '../../host/run-program.js';
import type { Problem, RepairLog } from '../repair-log.js';
import { baseChains, nftRuleSet } from './nft-rules.js';
import { blockedPaths } from './rule-set.js';

const COMMENT = 'steppe:dns';
const BLOCKED = 'a firewall may block the DNS queries of tasks';

interface DnsPortDeps {
  readonly run: RunProgram;
  readonly log: RepairLog;
}

/** Lets tasks reach port 53 of a bridge's gateway through iptables, and warns about other firewalls. Never rejects. */
export async function openDnsPort(bridge: BridgeSettings, deps: DnsPortDeps): Promise<void> {
  const failed = (error: unknown): readonly Problem[] => [{ message: BLOCKED, fields: { error: errorMessage(error) } }];
  const ofIptables = await openIptables(bridge, deps).then(() => [], failed);
  deps.log.problems('dns', [...ofIptables, ...(await findBlockingChains(bridge, deps.run).catch(failed))]);
}

async function openIptables({ gateway }: BridgeSettings, { run, log }: DnsPortDeps): Promise<void> {
  const listing = await run('iptables', ['-w', '-S', 'INPUT']).catch(() => '');
  if (!/^-P INPUT DROP$|^-A INPUT /m.test(listing)) return;
  for (const protocol of ['udp', 'tcp']) {
    const match = `-d ${gateway}/32 -p ${protocol} -m ${protocol} --dport 53`;
    if (listing.includes(match)) continue;
    await run('iptables', ['-w', '-I', 'INPUT', ...`${match} -m comment --comment ${COMMENT} -j ACCEPT`.split(' ')]);
    log.changed('firewall opened for the DNS queries of tasks', { address: gateway, protocol });
  }
}

async function findBlockingChains(
  { name, subnet, gateway }: BridgeSettings,
  run: RunProgram,
): Promise<readonly Problem[]> {
  const query = { in: name, out: '', source: subnet, destination: gateway, protocol: 'udp', state: ['new'] };
  const problems: Problem[] = [];
  for (const chain of baseChains(await run('nft', ['-j', 'list', 'chains']).catch(() => '{}'), 'input')) {
    const { family, table } = chain;
    // firewalld trusts the bridges of groups and of engines.
    if (table === 'firewalld' || (family === 'ip' && table === 'filter' && chain.name === 'INPUT')) continue;
    const listing = await run('nft', ['-j', 'list', 'table', family, table]);
    // The model of rules knows no ports, and would not notice that the operator has followed the remedy.
    if (/"dport"\}\}, "right": (?:\{"set": \[(?:\d+, )*)?53\b/.test(listing)) continue;
    if (blockedPaths(nftRuleSet(listing, chain), [query]).length === 0) continue;
    const remedy = `add 'ip daddr ${gateway} th dport 53 accept' at the start of this chain, if it has no such rule`;
    problems.push({ message: BLOCKED, fields: { chain: `${family} ${table} ${chain.name}`, remedy } });
  }
  return problems;
}
