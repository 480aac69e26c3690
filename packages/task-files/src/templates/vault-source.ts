import type { TaskHookContext } from '@steppe/client';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { SecretStore, StoredSecret, StoreFailure, StoreListener, StoreRequest } from '@steppe/extension/internal';
import { requestName, type DataRequest } from '@steppe/template';
import * as v from 'valibot';
import { SecretRecords } from '../secrets/secret-records.js';
import { finalText, missingCause } from '../secrets/store-failure.js';
import type { DataFailure } from './data-failure.js';
import { isWrite, requestKey } from './render/render-messages.js';
import type { AllocationShare } from './shares/template-shares.js';

type VaultDependency = Extract<DataRequest, { readonly kind: 'secret' | 'secrets' }>;

const DEPENDENCY = v.variant('kind', [
  v.object({ kind: v.literal('secret'), path: v.string(), values: v.record(v.string(), v.string()) }),
  v.object({ kind: v.literal('secrets'), path: v.string() }),
]);

export interface VaultSourceDeps {
  readonly store: SecretStore;
  readonly allocationId: string;
  readonly task: Pick<TaskHookContext, 'name' | 'folders' | 'note'>;
  readonly share: Pick<AllocationShare, 'queryVault' | 'chargeBytes'>;
}

interface Listener extends Pick<StoreListener, 'superseded' | 'isWatched' | 'catchUp'> {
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

  /** Follows the secret in the background, until the signal is aborted. */
  follow(request: VaultDependency, { answered, failed, ...rest }: Listener, signal: AbortSignal): StoredSecret {
    const { allocationId, share, store, task } = this.#deps;
    const secret = store.open(storeRequest(request), {
      allocationId,
      name: task.name,
      record: this.#records.of(requestKey(request)),
      inTurn: (send, either, lane) => share.queryVault(send, either, { task: task.name, lane }),
    });
    const name = requestName(request, { namespace: '', region: '' });
    const listener = {
      ...rest,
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
    void secret.follow(listener, signal);
    return secret;
  }

  /**
   * Records which secrets a file contains, for a restarted agent that does not render it. Never rejects.
   * @param keys - the keys of their requests
   */
  saveUsed(destination: string, keys: readonly string[]): Promise<void> {
    return this.#records.of(`file ${destination}`).save(keys.length === 0 ? undefined : `[${keys.join(',')}]`);
  }

  /** Never rejects. */
  async loadUsed(destination: string): Promise<readonly VaultDependency[]> {
    const text = await this.#records.of(`file ${destination}`).load();
    // The requests are kept as they were written, because their JSON is their key.
    return tryDecodeJson(v.array(v.unknown()), text ?? '[]')?.filter((each) => v.is(DEPENDENCY, each)) ?? [];
  }

  /**
   * Removes the record of a secret that no template uses any longer.
   * @param key - the key of its request
   */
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
