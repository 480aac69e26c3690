import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';

const JOB = `variable "motd" {}

variable "names" {
  type = list(string)
}

job "greet" {
  type = "batch"

  meta {
    motd  = var.motd
    names = join(" ", var.names)
  }

  group "g" {
    task "t" {
      driver = "raw_exec"

      config {
        command = "/bin/true"
      }
    }
  }
}
`;
const BASH = programOnPath('bash');

let agent: BuiltAgent;
let directory: string;
beforeAll(async () => {
  directory = createTempDirectory();
  agent = await startBuiltAgent();
});
afterAll(() => agent.stop());

/** Runs a line in a shell that can find `steppe`, in the directory of the job files. */
const inShell = (line: string, ...args: readonly string[]) => {
  const program = `steppe() { "${process.execPath}" "${steppePath}" "$@"; }\n`;
  const { PATH = '', HOME = '' } = process.env;
  const { status, stdout, stderr } = spawnSync(BASH ?? 'bash', ['-c', `${program}${line}`, 'bash', ...args], {
    cwd: directory,
    encoding: 'utf8',
    env: { PATH, HOME, NOMAD_ADDR: agent.url },
  });
  return { code: status, out: stdout, error: stderr };
};

const testWithBash = skipUnless(test, BASH !== undefined, 'bash is not installed');

testWithBash('the commands printed by plan and inspect register exactly the job that was shown', () => {
  writeFileSync(join(directory, 'greet it.nomad.hcl'), JOB);
  writeFileSync(join(directory, 'names.hcl'), 'names = ["a b", "$(touch hacked)"]\n');
  const motd = `it's "here"; touch hacked #\u001B[201~\n\`touch hacked\` !!`;
  const plan = inShell('steppe plan -var "motd=$1" -var-file names.hcl "greet it.nomad.hcl"', motd);
  expect(plan).toMatchObject({ code: 1, error: '' });
  const submit = /^steppe job run -check-index 0 .*$/m.exec(plan.out)?.[0] ?? '';
  expect(inShell(submit)).toMatchObject({ code: 0, error: '' });

  const meta = () => inShell(`steppe inspect -t '{{.Meta.motd}} {{.Meta.names}}' greet`);
  const expected = { code: 0, out: `${motd} a b $(touch hacked)\n`, error: '' };
  expect(meta()).toEqual(expected);
  const { out, error } = inShell('steppe inspect -hcl -with-vars greet');
  expect(out).toBe(JOB);
  const again = /^steppe job inspect .*$/m.exec(error)?.[0] ?? '';
  expect(inShell('steppe stop -purge -detach greet').code).toBe(0);
  writeFileSync(join(directory, 'greet.hcl'), out);
  expect(inShell(again.replace(/^.*? \| /, 'cat greet.hcl | '))).toMatchObject({ code: 0, error: '' });
  expect(meta()).toEqual(expected);
  expect(existsSync(join(directory, 'hacked'))).toBe(false);
});
