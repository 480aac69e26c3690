import { decodeJson, jsonMap } from '@steppe/domain/decoding/internal';
import type { ProvidedSecret, SecretProvider, SecretRequest, TaskCall } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';
import * as v from 'valibot';
import { boundedTtl, encodeResult, InvalidCall, type TaskCaller } from '../calls/task-caller.js';
import type { SecretPrograms } from '../secret-programs/secret-programs.js';

const NAME = /^[\w-]{1,64}$/;

/** The secret providers of a node. */
export class SecretProviders {
  readonly #providers: ReadonlyMap<string, SecretProvider>;
  readonly #programs: SecretPrograms | undefined;

  /** @throws an `Error` if a name is invalid or taken */
  constructor(providers: readonly SecretProvider[], programs?: SecretPrograms) {
    this.#programs = programs;
    for (const { name } of providers) {
      if (typeof name !== 'string' || !NAME.test(name)) {
        throw new Error(`the name of secret provider ${JSON.stringify(name)} must match ${NAME.source}`);
      }
    }
    this.#providers = collectByKey('SecretProvider', providers, ({ name }) => name);
  }

  has(name: string): boolean {
    return this.#providers.has(name);
  }

  /** Rejects with an error that names provider and path, also if there is no such secret. */
  async read(name: string, request: SecretRequest, caller: TaskCaller, signal: AbortSignal): Promise<ProvidedSecret> {
    const label = `provider ${JSON.stringify(name)}, path ${JSON.stringify(request.path)}`;
    const provider = this.#providers.get(name) ?? (await this.#programs?.find(name, request));
    if (provider === undefined) throw new InvalidCall(`${label}: this node has no such provider`);
    const read = async (call: TaskCall): Promise<ProvidedSecret> => checked(await provider.read(request, call));
    return caller.call(read, { label, secrets: Object.values(request.parameters), signal });
  }
}

const VALUES = v.message(jsonMap(v.string()), 'the result must have "values", an object of strings');

/** Copies a result, which the provider may change later. @throws an `Error` that quotes nothing of it */
function checked(secret: Partial<Record<keyof ProvidedSecret, unknown>> | null | undefined): ProvidedSecret {
  if (secret === undefined) throw new Error('not found');
  const values = decodeJson(VALUES, encodeResult(secret?.values ?? null));
  return { values, ttlMs: boundedTtl(secret?.ttlMs) };
}
