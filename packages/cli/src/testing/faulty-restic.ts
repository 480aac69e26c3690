// A repository in a directory, and a `restic` in front of the real one that sets its clock and makes chosen calls fail.
import { createTempDirectory, programOnPath, writeFiles } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { chmodSync, cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';

export const PASSPHRASE = 'a long passphrase';

/** `refused` fails before it does anything, `unconfirmed` afterwards, and `cut` gets only the start of its input. */
export type CallFault = 'refused' | 'unconfirmed' | 'cut';

const WRAPPER = `#!/bin/sh
cd "\${0%/*}" && . ./plan
echo >> calls
case " $* " in *" backup "*) set -- "$@" "--time=$TIME";; esac
[ "$(wc -l < calls)" = "$AT" ] || exec "$REAL" "$@"
case $FAULT in unconfirmed) "$REAL" "$@";; cut) head -c 700 | "$REAL" "$@";; esac
echo 'Fatal: the bucket has failed' >&2
exit 1
`;

let template: string | undefined;

export class FaultyRestic {
  readonly url = createTempDirectory();
  readonly #directory = writeFiles(createTempDirectory(), { restic: WRAPPER });
  readonly PATH = `${this.#directory}:${process.env['PATH']}`;

  constructor() {
    cpSync((template ??= createRepository()), this.url, { recursive: true });
    chmodSync(join(this.#directory, 'restic'), 0o755);
    this.plan(Date.now());
  }

  /** Sets the time of later snapshots, and the fault of one later call, counted from 1. */
  plan(timeMs: number, fault?: { readonly kind: CallFault; readonly at: number }): void {
    const time = new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ');
    const plan = `export TZ=UTC; REAL='${programOnPath('restic')}' TIME='${time}' FAULT=${fault?.kind ?? ''} AT=${fault?.at ?? 0}`;
    writeFiles(this.#directory, { plan, calls: '' });
  }
}

/** restic tunes its key derivation to half a second for each call, so the key is replaced with a cheap one. */
function createRepository(): string {
  const url = createTempDirectory();
  const env = { ...process.env, RESTIC_REPOSITORY: url, RESTIC_PASSWORD: PASSPHRASE };
  execFileSync('restic', ['--no-cache', 'init'], { env });
  const master = execFileSync('restic', ['--no-cache', '--no-lock', '--quiet', 'cat', 'masterkey'], { env });
  const [salt, nonce, cost] = [randomBytes(64), randomBytes(16), { N: 2, r: 1, p: 1 }];
  const key = scryptSync(PASSPHRASE, salt, 64, cost);
  const sealed = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(master);
  const data = Buffer.concat([nonce, sealed, poly1305Aes(key.subarray(32), nonce, sealed)]).toString('base64');
  const file = JSON.stringify({ kdf: 'scrypt', ...cost, salt: salt.toString('base64'), data });
  rmSync(join(url, 'keys'), { recursive: true });
  return writeFiles(url, { [`keys/${createHash('sha256').update(file).digest('hex')}`]: file });
}

function poly1305Aes(key: Buffer, nonce: Buffer, message: Buffer): Buffer {
  const numberOf = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes.toReversed()).toString('hex')}`);
  const factor = numberOf(key.subarray(16)) & 0x0f_ff_ff_fc_0f_ff_ff_fc_0f_ff_ff_fc_0f_ff_ff_ffn;
  let sum = 0n;
  for (let at = 0; at < message.length; at += 16)
    sum = ((sum + numberOf(Uint8Array.of(...message.subarray(at, at + 16), 1))) * factor) % (2n ** 130n - 5n);
  sum += numberOf(createCipheriv('aes-128-ecb', key.subarray(0, 16), null).update(nonce));
  return Buffer.from(Buffer.from(BigInt.asUintN(128, sum).toString(16).padStart(32, '0'), 'hex').toReversed());
}
