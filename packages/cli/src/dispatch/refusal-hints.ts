/** Refusals of jobs that servers word as Nomad does, which names no remedy. */
const HINTS: readonly (readonly [refusal: RegExp, hint: string])[] = [
  [
    /Vault "default" not enabled but used in the job/,
    'Enable Vault on the servers and clients: `steppe setup vault` prepares Vault and prints their configuration.',
  ],
  [
    /Vault "[^"]*" not enabled but used in the job/,
    'There is only the Vault cluster "default": remove `cluster` from the vault block.',
  ],
  [
    /multiple Vault namespaces requires/,
    'All tasks use the Vault namespace of their client’s configuration: remove `namespace` from the vault block, and -vault-namespace.',
  ],
];

/** The remedy for a refusal in the output of a command; `undefined` if it has none. */
export const refusalHint = (output: string): string | undefined => HINTS.find(([refusal]) => refusal.test(output))?.[1];
