import { shellWord } from '@steppe/command-line';
import type { AllocationCause } from '@steppe/domain/internal';

/** The requests in an event such as `Missing: kv.block(a), nomad.var.block(b@default.global)`. */
const REQUEST = /(?:^Missing:|,) ([a-z.]+)\(([^()]*)\)/g;
const DENIED = /permission denied|\b403\b/i;
/** The reason that follows the requests if they have failed. */
const READ_FAILURE = /(?:\)|more) \(.*/s;

const FROM_VAULT_REQUEST = /vault\.(?:read|list|write|pki)\(.*/s;

/**
 * Returns the remedies for a cause, with one line for each step.
 * @param namespace - the job's namespace
 */
export function remedies({ kind, reason }: AllocationCause, namespace: string): readonly string[] {
  if (DENIED.test(FROM_VAULT_REQUEST.exec(reason)?.[0] ?? ''))
    return ['Grant the path in a policy of the Vault role that the task logs in with.'];
  if (kind === 'oom') return ['Raise memory or memory_max in the resources of the task.'];
  if (kind === 'template') {
    const key = /no entry for key "([\w.-]+)"/.exec(reason)?.[1];
    return key === undefined
      ? []
      : [
          `If a variable lacks this key, add it with: steppe var get -out=json PATH | steppe var put -in=json - ${key}=VALUE`,
        ];
  }
  if (/^(?:Vault: |Waiting for a (?:new )?Vault token)/.test(reason)) return vaultRemedy(reason);
  if (kind !== 'missing') return [];
  const volume = /^Waiting for CSI volume "(\w[^"\\]*)"/.exec(reason)?.[1];
  if (volume !== undefined)
    return [
      `The node keeps trying. See claims and attachments with: steppe volume status -type=csi -namespace=${shellWord(namespace)} ${shellWord(volume)}`,
    ];
  const failure = READ_FAILURE.exec(reason)?.[0];
  if (failure === undefined)
    return [...reason.matchAll(REQUEST)].flatMap(([, name = '', what = '']) => creation(name, what, namespace));
  return DENIED.test(failure) && reason.includes('nomad.var.')
    ? [
        'A task reads only the variables of its job, under nomad/jobs. Grant others with: steppe acl policy apply -namespace=NAMESPACE -job=JOB NAME FILE',
      ]
    : [];
}

function vaultRemedy(reason: string): readonly string[] {
  if (reason.includes('Vault is sealed')) return ['Unseal Vault with: vault operator unseal'];
  if (/no key found with kid|JWKS caches|fetching keys/.test(reason))
    return ["Check that jwks_url or jwks_pairs of Vault's auth method names this cluster, and that Vault reaches it."];
  return /role (?:"[^"]*" |\S+ )?could not be found|missing role/.test(reason)
    ? ['Create the role in Vault, or name another one as role in the vault block of the job.']
    : [];
}

function creation(request: string, argument: string, home: string): readonly string[] {
  const [subject = '', place = ''] = argument.split('@');
  if (request.startsWith('nomad.var.')) {
    const [namespace = ''] = place.split('.');
    const path = request === 'nomad.var.list' ? `${subject.replace(/\/$/, '')}/NAME` : subject;
    const flag = `-namespace=${shellWord(namespace || home)} `;
    return [
      `Create it with: steppe var put ${home === 'default' && namespace === home ? '' : flag}${shellWord(path)} KEY=VALUE`,
    ];
  }
  if (request === 'kv.block') return [`Create it with: consul kv put ${shellWord(subject)} VALUE`];
  if (request === 'vault.read') return [`Create it with: vault kv put ${kvLocation(subject)} KEY=VALUE`];
  if (request !== 'nomad.service' && request !== 'health.service') return [];
  const [service = ''] = subject.split(/[:|~]/);
  return [`Start the job that registers the service ${JSON.stringify(service)} with: steppe job run FILE`];
}

/** `vault kv put` inserts the `data/` of KV version 2 by itself. */
function kvLocation(path: string): string {
  const [, mount, rest] = /^([^/]+)\/data\/(.+)$/.exec(path) ?? [];
  return shellWord(mount === undefined ? path : `${mount}/${rest}`);
}

/** The command that creates the variable of a `secret` block. */
export const variableRemedy = (path: string, namespace: string): readonly string[] =>
  creation('nomad.var.block', `${path}@${namespace}`, namespace);
