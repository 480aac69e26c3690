import type { SigningKey } from '@steppe/state';
import type { Secret } from '@steppe/values';
import { importJWK, importPKCS8 } from 'jose';

// The keys of a row never change, so each is imported once.
const privateKeys = new WeakMap<Secret, ReturnType<typeof importPKCS8>>();
const publicKeys = new WeakMap<object, ReturnType<typeof importJWK>>();

export function privateKeyOf({ privateKey, algorithm }: SigningKey): ReturnType<typeof importPKCS8> {
  const known = privateKeys.get(privateKey) ?? importPKCS8(privateKey.reveal(), algorithm);
  privateKeys.set(privateKey, known);
  return known;
}

export function publicKeyOf({ publicKey, algorithm }: SigningKey): ReturnType<typeof importJWK> {
  const known = publicKeys.get(publicKey) ?? importJWK(publicKey, algorithm);
  publicKeys.set(publicKey, known);
  return known;
}
