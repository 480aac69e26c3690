import { expect, test } from '@jest/globals';
import { Decrypter, Encrypter, Stanza } from 'age-encryption';
import { PassphraseKey } from './passphrase-key.js';

const PASSPHRASE = 'sésame';
const SALT = 'A'.repeat(22);

test("the library's own identity opens what the recipient has encrypted", async () => {
  const [encrypter, decrypter] = [new Encrypter(), new Decrypter()];
  encrypter.addRecipient(await new PassphraseKey(PASSPHRASE).deriveRecipient(2));
  decrypter.addPassphrase(PASSPHRASE);
  expect(await decrypter.decrypt(await encrypter.encrypt('state'), 'text')).toBe('state');
});

test("only the right passphrase opens what the library's own recipient has encrypted", async () => {
  const encrypter = new Encrypter();
  encrypter.setScryptWorkFactor(2);
  encrypter.setPassphrase(PASSPHRASE);
  const file = await encrypter.encrypt('state');
  const open = (passphrase: string): Promise<string> => {
    const decrypter = new Decrypter();
    decrypter.addIdentity(new PassphraseKey(passphrase));
    return decrypter.decrypt(file, 'text');
  };
  expect(await open(PASSPHRASE)).toBe('state');
  await expect(open('another')).rejects.toThrow('no identity matched');
});

test('a file gets the work factor of age, and a salt of its own', async () => {
  const key = new PassphraseKey(PASSPHRASE);
  const wrap = async (workFactor?: number): Promise<readonly string[] | undefined> =>
    (await (await key.deriveRecipient(workFactor)).wrapFileKey(new Uint8Array(16)))[0]?.args;
  expect(await wrap()).toEqual(['scrypt', expect.any(String), '18']);
  expect(await wrap(2)).not.toEqual(await wrap(2));
});

test.each([
  [[`scrypt ${SALT} 21`]],
  [[`scrypt ${SALT} 0`]],
  [[`scrypt ${SALT} 02`]],
  [[`scrypt ${SALT} 2 more`]],
  [['scrypt AAAA 2']],
  [[`scrypt ${SALT} 2`, 'X25519 key']],
])('refuses the stanzas %j', async (lines) => {
  const stanzas = lines.map((line) => new Stanza(line.split(' '), new Uint8Array(32)));
  await expect(new PassphraseKey(PASSPHRASE).unwrapFileKey(stanzas)).rejects.toThrow('stanza is invalid');
});
