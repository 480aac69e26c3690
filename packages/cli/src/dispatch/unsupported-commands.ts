const enterprise = (feature: string): string => `only Nomad Enterprise has ${feature}`;
const notYet = (feature: string): string => `Steppe does not support ${feature} yet`;
const NO_RAFT_LOG = 'Steppe’s servers have no Raft log; use `steppe operator snapshot save` to export their state';

/** Nomad commands that Steppe lacks, by their first words, with the reason. Hidden from help and completion. */
const UNSUPPORTED: ReadonlyMap<string, string> = new Map([
  ['alloc pause', enterprise('task schedules')],
  ['license', enterprise('licenses')],
  ['operator raft info', NO_RAFT_LOG],
  ['operator raft logs', NO_RAFT_LOG],
  ['operator raft migrate-backend', NO_RAFT_LOG],
  ['operator raft state', NO_RAFT_LOG],
  ['operator snapshot redact', notYet('redacting snapshots')],
  ['operator snapshot state', 'use `steppe operator snapshot inspect`'],
  ['operator utilization', enterprise('utilization reports')],
  ['quota', enterprise('quotas')],
  ['recommendation', enterprise('recommendations')],
  ['sentinel', enterprise('Sentinel policies')],
  ['setup consul', notYet('workload identities for Consul')],
]);

/**
 * Why Steppe lacks the command that a command line names; `undefined` if Nomad does not have it either.
 * @param known - number of leading words that name a group, which an extension may have added
 */
export function unsupportedMessage(argv: readonly string[], known: number): string | undefined {
  for (let words = argv.length; words > known; words -= 1) {
    const name = argv.slice(0, words).join(' ');
    const reason = UNSUPPORTED.get(name);
    if (reason !== undefined) return `steppe ${name}: ${reason}\n`;
  }
  return undefined;
}
