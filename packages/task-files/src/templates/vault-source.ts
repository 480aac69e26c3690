import type { TaskHookContext } from '@steppe/client';
import type { SecretStore, StoreFailure, StoreRequest } from '@steppe/extension/internal';
import type { DataRequest } from '@steppe/template';
import { requestName } from '@steppe/template';
import { SecretRecords } from '../secrets/secret-records.js';
import { finalText, missingCause } from '../secrets/store-failure.js';
import type { DataFailure } from './data-failure.js';
import { isWrite, requestKey } from './render/render-messages.js';
import type { AllocationShare } from './shares/template-shares.js';

type VaultDependency = Extract<DataRequest, { readonly kind: 'secret' | 'secrets' }>;

export interface VaultSourceDeps {
  readonly store: SecretStore;
  readonly allocationId: string;
  readonly task: Pick<TaskHookContext, 'name' | 'folders' | 'note'>;
  readonly share: Pick<AllocationShare, 'vaultQuery' | 'chargeBytes'>;
}

interface Listener {
  /** @throws an `Error` that names the exceeded limit */
  readonly answered: (json: string) => void;
  readonly failed: (failure: DataFailure) => void;
}

/** A running task is told after this many failures, which take about 4 seconds by default. */
const LASTING_ATTEMPTS = 5;

/** Follows the Vault secrets of one task's templates. */
export class VaultSource {
  readonly #deps: VaultSourceDeps;
  readonly #records: SecretRecords;

  constructor(deps: VaultSourceDeps) {
    this.#deps = deps;
    this.#records = new SecretRecords(deps.task, 'template');
  }

  /** Runs until the signal is aborted. Never rejects. */
  follow(request: VaultDependency, { answered, failed }: Listener, signal: AbortSignal): Promise<void> {
    const { allocationId, share, store, task } = this.#deps;
    const secret = store.open(storeRequest(request), {
      allocationId,
      name: task.name,
      record: this.#records.of(requestKey(request)),
      inTurn: (send, either) => share.vaultQuery(send, either),
    });
    const name = requestName(request, { namespace: '', region: '' });
    const listener = {
      answered: (json: string): void => {
        share.chargeBytes(json.length);
        answered(json);
      },
      failed: (failure: StoreFailure): void =>
        failed({
          reason: `${name}: ${failure.summary}`,
          cause: missingCause(failure),
          verdict: failure.isFinal ? finalText(name, failure) : undefined,
          attempts: failure.attempts,
          isLasting: failure.isFinal || failure.attempts >= LASTING_ATTEMPTS,
        }),
    };
    return secret.follow(listener, signal);
  }

  /** Removes the record of a secret that no template uses any longer. @param key - of its request */
  forget(key: string): void {
    void this.#records.of(key).save(undefined);
  }
}

function storeRequest(request: VaultDependency): StoreRequest {
  const { path } = request;
  if (request.kind === 'secrets') return { operation: 'list', path, values: {} };
  if (!isWrite(request)) return { operation: 'read', path, values: {} };
  return { operation: request.isCertificate === true ? 'issue' : 'write', path, values: request.values };
}
