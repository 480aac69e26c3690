import { decimal, optional, Secret, text, textMap, wireSchema } from '@steppe/domain';
import { RowAccessError } from '../table/stored-change.js';
import { checkedJsonCodec, fieldsOf } from '../table/stored-fields.js';
import type { RowCodec } from '../table/table.js';
import { defineTable } from '../table/table.js';

/** A root key: it signs the tokens of running tasks and encrypts variables, or did so in the past. */
export interface SigningKey {
  /** UUID by which tokens refer to the key. */
  readonly id: string;
  /**
   * `active` for the one key in use, `prepublished` for a future one, `rekeying` while the variables of an old key are
   * encrypted with the active one.
   */
  readonly state: 'active' | 'inactive' | 'prepublished' | 'rekeying';
  /** Name in JSON Web Algorithms, `RS256`. */
  readonly algorithm: string;
  /** The public key as a JSON Web Key. */
  readonly publicKey: Readonly<Record<string, string>>;
  /** PKCS #8, PEM. */
  readonly privateKey: Secret;
  /** Unix milliseconds. */
  readonly createTimeMs: number;
  /** When a prepublished key becomes active, in Unix milliseconds; absent for other keys. */
  readonly publishTimeMs?: number;
  /** When the key stopped signing, in Unix milliseconds; 0 while it is active. */
  readonly retiredAtMs: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

type Content = Omit<SigningKey, 'createIndex' | 'modifyIndex'>;

/** Encrypts and decrypts private keys for storage. */
export interface KeyProtection {
  seal(privateKey: string, id: string): string;
  /** @throws a {@link RowAccessError} if the key cannot be decrypted */
  open(stored: string, id: string): string;
}

/** Prefix of an encrypted private key. */
export const ENCRYPTED = 'encrypted:';

const STORED = checkedJsonCodec<Omit<Content, 'privateKey'> & { readonly privateKey: string }>(
  wireSchema({
    ...fieldsOf(text, 'id', 'state', 'algorithm', 'privateKey'),
    ...fieldsOf(decimal, 'createTimeMs', 'retiredAtMs'),
    publicKey: textMap(''),
    publishTimeMs: optional(decimal('')),
  }),
  ['state', 'algorithm', 'publicKey', 'privateKey'],
);

export const signingKeyCodec = (protection: KeyProtection): RowCodec<Content> => ({
  encode: (row) => STORED.encode({ ...row, privateKey: protection.seal(row.privateKey.reveal(), row.id) }),
  decode: (stored) => {
    const row = STORED.decode(stored);
    return { ...row, privateKey: new Secret(protection.open(row.privateKey, row.id)) };
  },
});

/** By ID. Includes the private keys, which the servers share; nothing else can read this table. */
export const SIGNING_KEYS = defineTable<SigningKey>({
  name: 'signing_keys',
  isBuiltIn: true,
  key: ({ id }) => id,
  codec: signingKeyCodec({
    seal: (privateKey) => privateKey,
    open: (stored) => {
      if (!stored.startsWith(ENCRYPTED)) return stored;
      throw new RowAccessError('its private key is encrypted, and server.state.secret_file is not set');
    },
  }),
  indexes: { state: { values: ({ state }) => state } },
});
