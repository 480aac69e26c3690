const ENTERPRISE = 'only Nomad Enterprise has';
const LACKING = 'Steppe does not have';
const NO_LOG = 'Steppe’s servers keep their state without a Raft log; `steppe operator snapshot save` saves all of it';

/** Commands of Nomad that Steppe lacks, by their first words, and why. Overviews leave them out. */
const ABSENT: ReadonlyMap<string, string> = new Map([
  ['acl auth-method', `${LACKING} logins with OIDC or JWT yet`],
  ['acl binding-rule', `${LACKING} logins with OIDC or JWT yet`],
  ['alloc pause', `${ENTERPRISE} schedules of tasks`],
  ['license', `${ENTERPRISE} licenses`],
  ['login', `${LACKING} logins with OIDC or JWT yet`],
  ['node identity', `${LACKING} identities of nodes yet`],
  ['node intro', `${LACKING} client introduction tokens yet`],
  ['node meta apply', `${LACKING} changes of a node’s metadata while it runs yet`],
  ['operator raft info', NO_LOG],
  ['operator raft logs', NO_LOG],
  ['operator raft migrate-backend', NO_LOG],
  ['operator raft state', NO_LOG],
  ['operator snapshot redact', `${LACKING} snapshots without keys yet`],
  ['operator snapshot state', 'use `steppe operator snapshot inspect`'],
  ['operator utilization', `${ENTERPRISE} reports of its use`],
  ['quota', `${ENTERPRISE} quotas`],
  ['recommendation', `${ENTERPRISE} recommendations`],
  ['sentinel', `${ENTERPRISE} Sentinel policies`],
  ['setup', `${LACKING} tokens of Consul for single jobs and secrets from Vault yet`],
  ['volume deregister', `${LACKING} CSI volumes yet; volumes of nodes are deleted with \`steppe volume delete\``],
  ['volume detach', `${LACKING} CSI volumes yet`],
  ['volume snapshot', `${LACKING} CSI volumes yet`],
]);

/** Why Steppe lacks the command that a command line names; `undefined` if Nomad does not have it either. */
export function absenceOf(argv: readonly string[]): string | undefined {
  for (let words = argv.length; words > 0; words -= 1) {
    const name = argv.slice(0, words).join(' ');
    const reason = ABSENT.get(name);
    if (reason !== undefined) return `steppe ${name}: ${reason}\n`;
  }
  return undefined;
}
