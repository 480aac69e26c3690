import type { Adapter, AdapterPayload } from 'oidc-provider';

/** The objects of one kind, such as sessions or codes, in memory. The provider checks their expiry itself. */
export class OidcStorage implements Adapter {
  readonly #objects = new Map<string, AdapterPayload>();

  async upsert(id: string, payload: AdapterPayload): Promise<void> {
    this.#objects.set(id, payload);
  }

  async find(id: string): Promise<AdapterPayload | undefined> {
    return this.#objects.get(id);
  }

  async findByUid(uid: string): Promise<AdapterPayload | undefined> {
    return [...this.#objects.values()].find((each) => each.uid === uid);
  }

  async findByUserCode(): Promise<undefined> {
    return undefined;
  }

  async consume(id: string): Promise<void> {
    this.#objects.set(id, { ...this.#objects.get(id), consumed: true });
  }

  async destroy(id: string): Promise<void> {
    this.#objects.delete(id);
  }

  async revokeByGrantId(grantId: string): Promise<void> {
    for (const [id, each] of this.#objects) if (each.grantId === grantId) this.#objects.delete(id);
  }
}
