import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import type { KeySource } from './key-source.js';
import type { VaultConnection } from './vault-connection.js';

/** The default of `vault.jwt_auth_backend_path`. */
export const MOUNT = 'jwt-nomad';
/** The name of the role and of its policy. */
export const NAME = 'nomad-workloads';
export const AUDIENCE = 'vault.io';

export const MOUNT_PATH = `sys/auth/${MOUNT}`;
export const POLICY_PATH = `sys/policies/acl/${NAME}`;

const TOKEN_PERIOD_SECONDS = 30 * 60;

/** An object in Vault. Its settings have the form in which Vault returns them, so that they can be compared. */
export interface VaultObject {
  readonly title: string;
  readonly path: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

export const methodOf = ({ url, caPem }: KeySource): VaultObject => ({
  title: `the JWT auth method "${MOUNT}"`,
  path: `auth/${MOUNT}/config`,
  settings: { jwks_url: url, jwks_ca_pem: caPem, jwt_supported_algs: ['EdDSA', 'RS256'], default_role: NAME },
});

export function policyOf(accessor: string): VaultObject {
  const claim = (name: string): string => `{{identity.entity.aliases.${accessor}.metadata.${name}}}`;
  const rule = (path: string, capability: string): string =>
    `path "${path}" {\n  capabilities = ["${capability}"]\n}\n`;
  const namespace = claim('nomad_namespace');
  const job = `${namespace}/${claim('nomad_job_id')}`;
  const rules = [
    rule(`secret/data/${job}/*`, 'read'),
    rule(`secret/data/${job}`, 'read'),
    rule(`secret/metadata/${namespace}/*`, 'list'),
  ];
  return { title: `the policy "${NAME}"`, path: POLICY_PATH, settings: { policy: rules.join('\n') } };
}

export const ROLE: VaultObject = {
  title: `the role "${NAME}"`,
  path: `auth/${MOUNT}/role/${NAME}`,
  settings: {
    role_type: 'jwt',
    bound_audiences: [AUDIENCE],
    // The policy reads the claims of the user's latest login. If the job's ID named the user, jobs with the same ID in
    // two namespaces would get each other's secrets.
    user_claim: '/sub',
    user_claim_json_pointer: true,
    claim_mappings: { nomad_namespace: 'nomad_namespace', nomad_job_id: 'nomad_job_id', nomad_task: 'nomad_task' },
    token_type: 'service',
    token_policies: [NAME],
    token_period: TOKEN_PERIOD_SECONDS,
  },
};

const AUTH_MOUNTS = lenient.map(lenient.object({ type: lenient.text, accessor: lenient.text }));

/** The accessor of the auth method; `undefined` if nothing is mounted. Rejects if the method is of another type. */
export async function mountAccessor(vault: VaultConnection): Promise<string | undefined> {
  const mount = decodeValue(AUTH_MOUNTS, await vault.read('sys/auth'))[`${MOUNT}/`];
  if (mount === undefined) return undefined;
  const { type, accessor } = mount;
  if (type !== 'jwt' && type !== 'oidc') {
    throw new Error(`Vault has an auth method "${MOUNT}" that is not of the type jwt. Nothing was changed.`);
  }
  // It becomes a part of the policy.
  if (!/^[\w-]+$/.test(accessor)) {
    throw new Error(`Vault has returned no valid accessor for the auth method "${MOUNT}".`);
  }
  return accessor;
}
