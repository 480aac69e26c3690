import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const CLI = join(root, 'packages/cli/dist');

/** It asks as `machine add -restore` does, and `read` stands for ssh, which asks about an unknown host in between. */
const PROGRAM = `
  import { execSync } from 'node:child_process';
  import { readPassphrase } from '${CLI}/backup/passphrase.js';
  import { withProcessIo } from '${CLI}/process/process-io.js';
  import { confirm } from '${CLI}/shared/confirm.js';

  await withProcessIo(async (io) => {
    const passphrase = await readPassphrase(undefined, io, 'decrypt');
    const trust = execSync('printf "Trust it? " >&2; read answer; printf $answer', { stdio: ['inherit', 'pipe', 'inherit'] });
    io.writeOut(\`Answers: \${passphrase}, \${trust}, \${await confirm(io, 'Continue?')}\`);
  });`;
const ANSWERS = { 'Passphrase: ': 'secret', 'Trust it? ': 'yes', '[y/N] ': 'y' };

test('a terminal answers further questions after the passphrase', async () => {
  const cwd = writeFiles(createTempDirectory(), { 'ask.mjs': PROGRAM });
  const terminal = spawn('script', ['-qec', `${process.execPath} ask.mjs`, '/dev/null'], { cwd });
  let output = '';
  for await (const chunk of terminal.stdout) {
    output += String(chunk);
    for (const [question, answer] of Object.entries(ANSWERS))
      if (output.endsWith(question)) terminal.stdin.write(`${answer}\r`);
  }
  expect(output).toContain('Answers: secret, yes, true');
});
