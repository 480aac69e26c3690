import type { WorkloadIdentity, WorkloadVerifier } from '@steppe/acl';
import { signedTokenInvalid, tokenMalformed } from '@steppe/acl/internal';
import type { Allocation, Job, SignedIdentity, Task, TaskIdentity } from '@steppe/domain';
import {
  API_AUDIENCE,
  DEFAULT_VAULT_IDENTITY,
  identitiesOf,
  interpolateClaim,
  isClientTerminal,
  type ClaimVariables,
} from '@steppe/domain/internal';
import { CLOCK_LEEWAY_MS } from '@steppe/region-client/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, NODE_EVICTIONS, NODES, SIGNING_KEYS } from '@steppe/state/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { decodeJwt, decodeProtectedHeader, errors, jwtVerify, SignJWT, type JWTPayload } from 'jose';
import { requireKey } from './active-key.js';
import { privateKeyOf, publicKeyOf } from './imported-keys.js';

interface Workload {
  readonly region: string;
  readonly allocation: Allocation;
  readonly job: Job;
  /** The value of the claim `nomad_job_id`. */
  readonly jobId: string;
  readonly task: Task;
}

export interface WorkloadTokensOptions {
  readonly region: string;
  /** `server.oidc_issuer`; empty for tokens without an issuer. */
  readonly issuer: string;
  /** `vault.default_identity.extra_claims`. */
  readonly vaultExtraClaims?: Readonly<Record<string, string>> | undefined;
}

export interface WorkloadTokensDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

const seconds = (ms: number): number => Math.floor(ms / 1_000);

/** Nomad's private JWT claims. */
interface Claims extends JWTPayload {
  readonly nomad_namespace?: unknown;
  readonly nomad_job_id?: unknown;
  readonly nomad_allocation_id?: unknown;
  readonly nomad_task?: unknown;
}

/**
 * Signs and verifies workload identity tokens. A token is valid as long as its
 * allocation is live, and at most for the `ttl` of its identity, if that is set.
 */
export class WorkloadTokens implements WorkloadVerifier {
  readonly #options: WorkloadTokensOptions;
  readonly #deps: WorkloadTokensDeps;

  constructor(options: WorkloadTokensOptions, deps: WorkloadTokensDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Signs tokens for the tasks of an allocation.
   * @param wants - selects identities; all by default
   * @throws SIGNING_KEY_MISSING
   */
  async sign(
    allocation: Allocation,
    job: Job,
    wants: (task: string, identity: string) => boolean = () => true,
  ): Promise<readonly SignedIdentity[]> {
    const tasks = job.taskGroups.find(({ name }) => name === allocation.taskGroup)?.tasks ?? [];
    const wanted = tasks.flatMap((task) =>
      identitiesOf(task)
        .filter(({ name }) => wants(task.name, name))
        .map((identity) => ({ task, identity })),
    );
    return Promise.all(
      wanted.map(async ({ task, identity }) => ({
        task: task.name,
        identity: identity.name,
        token: await this.#sign(allocation, job, task, identity),
      })),
    );
  }

  async verify(token: Secret): Promise<WorkloadIdentity> {
    const { payload } = await this.#checkToken(token.reveal());
    const { nomad_namespace: namespace, nomad_job_id: jobId, nomad_allocation_id: id, nomad_task: task } = payload;
    if ([namespace, jobId, id, task].some((claim) => typeof claim !== 'string')) {
      throw signedTokenInvalid('invalid claims: not a workload identity');
    }
    const snapshot = this.#deps.state.snapshot();
    const allocation = snapshot.get(ALLOCATIONS, String(id));
    if (allocation === undefined) throw signedTokenInvalid('allocation does not exist');
    if (isClientTerminal(allocation)) throw signedTokenInvalid('allocation is terminal');
    if (snapshot.get(NODE_EVICTIONS, allocation.nodeId) !== undefined) throw signedTokenInvalid('node was evicted');
    return {
      allocationId: allocation.id,
      namespace: allocation.namespace,
      jobId: String(jobId),
      group: allocation.taskGroup,
      task: String(task),
    };
  }

  async #sign(allocation: Allocation, job: Job, task: Task, identity: TaskIdentity): Promise<string> {
    const { id, namespace, taskGroup } = allocation;
    // Launches of a periodic or parameterized job share its identity, because their own ids cannot be predicted.
    const jobId = job.parentId || allocation.jobId;
    const { state, clock, random } = this.#deps;
    const key = requireKey(state.snapshot());
    const { region, issuer, vaultExtraClaims = {} } = this.#options;
    const { audience, name, ttlMs } = identity;
    const nowMs = clock.now();
    const token = new SignJWT({
      nomad_namespace: namespace,
      nomad_job_id: jobId,
      nomad_allocation_id: id,
      nomad_task: task.name,
      ...(name === DEFAULT_VAULT_IDENTITY &&
        vaultClaims(state.snapshot(), { region, allocation, job, jobId, task }, vaultExtraClaims)),
    })
      .setProtectedHeader({ alg: key.algorithm, kid: key.id, typ: 'JWT' })
      .setSubject([region, namespace, jobId, taskGroup, task.name, name].join(':'))
      .setIssuedAt(seconds(nowMs))
      .setNotBefore(seconds(nowMs))
      .setJti(random.uuid());
    const [first] = audience;
    if (first !== undefined) token.setAudience(audience.length === 1 ? first : [...audience]);
    if (ttlMs > 0) token.setExpirationTime(seconds(nowMs + ttlMs));
    if (issuer !== '') token.setIssuer(issuer);
    return token.sign(await privateKeyOf(key));
  }

  async #checkToken(token: string): Promise<{ readonly payload: Claims }> {
    let kid: string | undefined;
    try {
      ({ kid } = decodeProtectedHeader(token));
    } catch (error) {
      throw tokenMalformed(errorMessage(error));
    }
    const key = this.#deps.state.snapshot().get(SIGNING_KEYS, kid ?? '');
    if (key === undefined) throw signedTokenInvalid('invalid signature: unknown signing key');
    try {
      // A token without an end is never renewed, so it must work even if the clock that has signed it was ahead.
      const { nbf = 0, exp } = decodeJwt(token);
      const currentDate = new Date(Math.max(this.#deps.clock.now(), exp === undefined ? nbf * 1_000 : 0));
      // Differs from Nomad: a token with another audience is not accepted.
      const expected = { algorithms: [key.algorithm], audience: API_AUDIENCE };
      const times = { currentDate, clockTolerance: seconds(CLOCK_LEEWAY_MS) };
      return await jwtVerify(token, await publicKeyOf(key), { ...expected, ...times });
    } catch (error) {
      const isClaim = error instanceof errors.JWTClaimValidationFailed || error instanceof errors.JWTExpired;
      throw signedTokenInvalid(`invalid ${isClaim ? 'claims' : 'signature'}: ${errorMessage(error)}`);
    }
  }
}

/**
 * The claims that only the identity for Vault has.
 * @param extraClaims - from the server's configuration; a job has no say in them
 */
function vaultClaims(
  reader: StateReader,
  workload: Workload,
  extraClaims: Readonly<Record<string, string>>,
): Readonly<Record<string, unknown>> {
  const role = workload.task.vault?.role ?? '';
  const variables = variablesOf(reader, workload);
  const extra = Object.entries(extraClaims).map(([name, text]) => [name, interpolateClaim(text, variables)] as const);
  return {
    ...(role !== '' && { vault_role: role }),
    ...(extra.length > 0 && { extra_claims: Object.fromEntries(extra) }),
  };
}

function variablesOf(reader: StateReader, { region, allocation, job, jobId, task }: Workload): ClaimVariables {
  const node = reader.get(NODES, allocation.nodeId);
  return {
    'job.region': region,
    'job.namespace': allocation.namespace,
    'job.id': jobId,
    'job.node_pool': job.nodePool,
    'group.name': allocation.taskGroup,
    'alloc.id': allocation.id,
    'task.name': task.name,
    'node.id': allocation.nodeId,
    'node.datacenter': node?.datacenter ?? '',
    'node.pool': node?.nodePool ?? '',
    'node.class': node?.nodeClass ?? '',
    'vault.cluster': task.vault?.cluster ?? '',
    'vault.namespace': task.vault?.namespace ?? '',
    'vault.role': task.vault?.role ?? '',
  };
}
