import { eventually } from './eventually.js';
import type { VaultServer } from './vault-server.js';

const MOUNT = 'jwt-nomad';
const NAME = 'nomad-workloads';

export interface VaultWorkloadOptions {
  /** Default: the default role, `nomad-workloads`. */
  readonly name?: string;
  /** Rules of the role's policy. Default: a job reads `secret/data/NAMESPACE/JOB` and everything below it. */
  readonly policy?: string;
  /** Overrides settings of the role, such as `token_period` or `token_type`. */
  readonly role?: object;
}

/**
 * Lets the tasks of a running agent log in to Vault with the audience `vault.io`: mounts the JWT method at `jwt-nomad`,
 * and adds its default role.
 * @param jwksUrl - the agent's `/.well-known/jwks.json`
 */
export async function trustWorkloads(
  vault: VaultServer,
  jwksUrl: string,
  options: VaultWorkloadOptions = {},
): Promise<void> {
  await vault.request('PUT', `sys/auth/${MOUNT}`, { type: 'jwt' });
  const config = { jwks_url: jwksUrl, jwt_supported_algs: ['EdDSA', 'RS256'], default_role: options.name ?? NAME };
  // Vault fetches the keys at once, and a new leader may not have made one yet.
  await eventually(() => vault.request('PUT', `auth/${MOUNT}/config`, config));
  await addWorkloadRole(vault, options);
}

/** Writes a role of that method, and a policy of the same name. */
export async function addWorkloadRole(
  vault: VaultServer,
  { name = NAME, policy, role }: VaultWorkloadOptions,
): Promise<void> {
  await vault.request('PUT', `sys/policies/acl/${name}`, { policy: policy ?? (await ownSecretsPolicy(vault)) });
  await vault.request('PUT', `auth/${MOUNT}/role/${name}`, {
    role_type: 'jwt',
    bound_audiences: ['vault.io'],
    user_claim: 'nomad_job_id',
    claim_mappings: { nomad_namespace: 'nomad_namespace', nomad_job_id: 'nomad_job_id', nomad_task: 'nomad_task' },
    token_type: 'service',
    token_policies: [name],
    token_period: '30m',
    ...role,
  });
}

async function ownSecretsPolicy(vault: VaultServer): Promise<string> {
  const { data } = await vault.request<{ data: { accessor: string } }>('GET', `sys/auth/${MOUNT}`);
  const claim = (name: string): string => `{{identity.entity.aliases.${data.accessor}.metadata.${name}}}`;
  const job = `${claim('nomad_namespace')}/${claim('nomad_job_id')}`;
  return `path "secret/data/${job}" { capabilities = ["read"] }
path "secret/data/${job}/*" { capabilities = ["read"] }
path "secret/metadata/*" { capabilities = ["list"] }`;
}
