import { fields, record, type Infer } from '@steppe/domain/schema/internal';
import { Secret } from '@steppe/values';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { RowAccessError } from '../table/stored-change.js';
import { defineTable, type RowCodec, type RowIndexes } from '../table/table.js';

const SIGNING_KEY_ROW = fields({
  /** UUID by which tokens refer to the key. */
  id: v.string(),
  /**
   * `active` for the one key in use, `prepublished` for a future one, `rekeying` while the variables of an old key are
   * encrypted with the active one.
   */
  state: v.picklist(['active', 'inactive', 'prepublished', 'rekeying']),
  /** Name in JSON Web Algorithms, `RS256`. */
  algorithm: v.string(),
  /** The public key as a JSON Web Key. */
  publicKey: record(v.string()),
  /** As {@link KeyProtection.seal} returns it. */
  privateKey: v.string(),
  /** Unix milliseconds. */
  createTimeMs: v.number(),
  /** When a prepublished key becomes active, in Unix milliseconds; absent for other keys. */
  publishTimeMs: v.exactOptional(v.number()),
  /** When the key stopped signing, in Unix milliseconds; 0 while it is active. */
  retiredAtMs: v.number(),
});
/** A root key: it signs the tokens of running tasks and encrypts variables, or did so in the past. */
export interface SigningKey extends Omit<Infer<typeof SIGNING_KEY_ROW>, 'privateKey'>, RowIndexes {
  /** PKCS #8, PEM. */
  readonly privateKey: Secret;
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

const STORED = checkedJsonCodec(SIGNING_KEY_ROW, ['state', 'algorithm', 'publicKey', 'privateKey']);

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
