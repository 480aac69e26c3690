import { SECRET_FROM } from './agent-functions.js';
import type { Dependency, EncodedData } from './render/render-messages.js';

/** The responses of Vault, of Consul's CA and of extensions, by the key of their request. */
export type SecretData = ReadonlyMap<string, EncodedData>;

/** Knows the secret values that the templates of one task have read. They are decoded only when an event needs them. */
export class TemplateSecrets {
  readonly #current: () => SecretData;
  /** The environment of a task outlives data that has been replaced or is no longer watched. */
  readonly #kept = new Map<'render' | 'start', SecretData>();
  #restored: readonly string[] = [];

  constructor(current: () => SecretData) {
    this.#current = current;
  }

  /** Keeps the current data until the next such moment. */
  keep(moment: 'render' | 'start'): void {
    this.#kept.set(moment, this.#current());
    if (moment === 'render') this.#restored = [];
  }

  /** Adds values that an earlier agent has rendered, and that may contain secrets. */
  restore(values: readonly string[]): void {
    this.#restored = values;
  }

  *values(): Iterable<string> {
    yield* this.#restored.values();
    const seen = new Set<string>();
    for (const data of [this.#current(), ...this.#kept.values()]) {
      for (const [key, json] of data) {
        if (typeof json !== 'string' || seen.has(json)) continue;
        const request = JSON.parse(key) as Dependency;
        if (request.kind === 'call' && request.name !== SECRET_FROM) continue;
        seen.add(json);
        const response: unknown = JSON.parse(json);
        yield* scalarsIn(request.kind === 'call' ? response : secretParts(response));
      }
    }
  }
}

/** Leaves out lease ids, versions and the like, which would hide paths and times. */
function secretParts(response: unknown): readonly unknown[] {
  const data = member(response, 'data');
  const isVersioned = member(member(data, 'metadata'), 'created_time') !== undefined;
  return [
    isVersioned ? member(data, 'data') : data,
    member(member(response, 'auth'), 'client_token'),
    member(member(response, 'wrap_info'), 'token'),
    member(response, 'PrivateKeyPEM'),
  ];
}

const member = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;

/** The strings and numbers in a JSON value, without recursion, because it may be nested deeply. */
function* scalarsIn(root: unknown): Iterable<string> {
  const values = [root];
  for (const value of values) {
    if (typeof value === 'string' || typeof value === 'number') yield `${value}`;
    else if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) values.push(inner);
  }
}
