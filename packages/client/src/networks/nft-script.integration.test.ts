import { expect, test } from '@jest/globals';
import { captureProgram } from '@steppe/runtime/internal';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunProgram } from '../host/run-program.js';
import { SYSTEM_PATH } from '../host/system-tools.js';
import { runNftScript } from './nft-script.js';

/** Like nftables 1.0.9, this stand-in refuses a socket as its input. */
const NFT = `#!/bin/sh
[ ! -S /dev/stdin ] || exit 1
{ echo "$@"; cat; } >"$0.seen"
`;

test.each([1, 20_000])('nft reads %d commands unchanged, and not from a socket', async (count) => {
  const directory = createTempDirectory();
  writeFileSync(join(directory, 'nft'), NFT, { mode: 0o755 });
  const run: RunProgram = async (program, args, input = '') => {
    const env = { PATH: `${directory}:${SYSTEM_PATH}` };
    expect((await captureProgram(program, args, { env, input, timeoutMs: Infinity })).failure).toBeUndefined();
    return '';
  };
  const commands = [...Array.from({ length: count }, () => 'comment "$HOME `id` \\" { a, b }'), 'END', 'last'];

  await runNftScript(run, commands, ['--check']);

  expect(readFileSync(join(directory, 'nft.seen'), 'utf8')).toBe(['--check -f -', ...commands, ''].join('\n'));
});
