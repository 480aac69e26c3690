import { errorMessage } from '@steppe/values';
import type { RunProgram } from '../host/run-program.js';
import type { RepairLog } from './repair-log.js';

/** Everything that a repair looks at, without counters and lifetimes. Listing a legacy table would create it. */
const CHECKSUM = `{
nft -s -t list ruleset
for table in $(cat /proc/net/ip_tables_names); do iptables-legacy -w -t $table -S || iptables -w -t $table -S; done
ip -o -d link show type veth
ip -br -4 address
ip -4 route show default
cd /proc/sys/net && cat ipv4/conf/*/forwarding ipv4/conf/*/route_localnet bridge/bridge-nf-call-iptables
} 2>&1 | sed 's/[a-z]*_timer  *[0-9.]*//g' | cksum
[ -z "$1" ] || nft list table ip "$1" 2>&1 | cksum`;

/** The kernel is the same for the whole process. */
const listeners = new Set<(checksum: string) => void>();

/** A checksum of the kernel's network state, without forwarded ports. */
export const readNetworkChecksum = async (run: RunProgram): Promise<string> =>
  withoutPorts(await run('sh', ['-c', CHECKSUM]));

/** Passes on that checksum whenever a {@link DriftCheck} reads it. @returns a function that ends this */
export function onNetworkChecksum(listener: (checksum: string) => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

const withoutPorts = (output: string): string => output.split('\n')[0] ?? '';

/** Runs a repair only if the kernel's network state has changed, so that a quiet round starts a single shell. */
export class DriftCheck {
  readonly #run: RunProgram;
  readonly #log: RepairLog;
  /** Checksum of a state in which nothing had to be repaired. */
  #settled: string | undefined;

  constructor({ run, log }: { readonly run: RunProgram; readonly log: RepairLog }) {
    this.#run = run;
    this.#log = log;
  }

  /** Called when the wanted state has changed. */
  invalidate(): void {
    this.#settled = undefined;
  }

  /** Never rejects: a repair that fails is logged, and runs again next time. @param table - with the forwarded ports */
  async run(table: string, repair: () => Promise<void>): Promise<void> {
    try {
      const checksum = await this.#run('sh', ['-c', CHECKSUM, 'sh', table]);
      for (const listener of listeners) listener(withoutPorts(checksum));
      if (checksum === this.#settled) return;
      this.#settled = undefined;
      const { changes } = this.#log;
      await repair();
      if (changes === this.#log.changes && !this.#log.hasFailed('firewall', 'groups')) this.#settled = checksum;
      this.#log.problems('repair', []);
    } catch (error) {
      const fields = { error: errorMessage(error) };
      this.#log.problems('repair', [{ message: 'failed to repair group networks', fields }]);
    }
  }
}
