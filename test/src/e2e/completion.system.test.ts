import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, MockServer, Program, programOnPath } from '@steppe/testing';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describeWith } from '../interop/describe-with-program.js';
import { finished, steppePath, workerPath } from '../kit/programs.js';
import { showLine, TerminalShell, type ShellName } from './terminal-shell.js';

const START_UP: Readonly<Record<ShellName, string>> = {
  bash: '.bashrc',
  zsh: '.zshrc',
  fish: '.config/fish/config.fish',
};
const JOBS = ['web', 'evil;$(reboot)', 'data:import'];

let directory: string;
let address: string;
beforeAll(async () => {
  directory = createTempDirectory();
  for (const name of ['bin', 'jobs']) mkdirSync(join(directory, name));
  symlinkSync(steppePath, join(directory, 'bin/steppe'));
  for (const name of ['jobs/web.hcl', 'jobs/api.hcl', 'my job.hcl']) writeFileSync(join(directory, name), '');
  const agent = await MockServer.start((request, response) => {
    const prefix = new URL(request.url ?? '', 'http://agent').searchParams.get('prefix') ?? '';
    response.end(JSON.stringify(JOBS.filter((ID) => ID.startsWith(prefix)).map((ID) => ({ ID }))));
  });
  address = agent.url;
});

test('the worker program completes its flags', async () => {
  const environment = { COMP_LINE: 'steppe-worker -data-dir=x -log-level=d' };
  expect(await finished(new Program(workerPath, [], { environment }))).toEqual({ code: 0, text: '-log-level=debug\n' });
});

describe.each(Object.keys(START_UP) as readonly ShellName[])('%s', (name) => {
  describeWith(programOnPath(name), `${name} is not installed`)('with completion installed', () => {
    let shell: TerminalShell;
    beforeAll(async () => {
      const file = join(directory, START_UP[name]);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, showLine(name));
      const environment = { HOME: directory, XDG_CONFIG_HOME: undefined, ZDOTDIR: undefined };
      expect(
        await finished(new Program(join(directory, 'bin/steppe'), ['-autocomplete-install'], { environment })),
      ).toMatchObject({
        code: 0,
      });
      shell = new TerminalShell(name, {
        home: directory,
        cwd: directory,
        environment: { NOMAD_ADDR: address, PATH: `${directory}/bin:${process.env['PATH']}` },
      });
    });
    afterAll(() => shell.stop());

    test.each([
      ['steppe job val', 'steppe job validate '],
      ['steppe monitor -log-l', 'steppe monitor -log-level '],
      ['steppe monitor -log-level=w', 'steppe monitor -log-level=warn '],
      ['steppe run my', String.raw`steppe run my\ job.hcl `],
      ['steppe run "my', 'steppe run "my job.hcl" '],
      ['steppe run jo', 'steppe run jobs/'],
      ['steppe run ~/jobs/w', 'steppe run ~/jobs/web.hcl '],
      ['steppe run -var-file=jobs/w', 'steppe run -var-file=jobs/web.hcl '],
      ['steppe job status data:', 'steppe job status data:import '],
      ['steppe job stop ev', String.raw`steppe job stop evil\;\$\(reboot\) `],
    ])('%s becomes %s', async (typed, line) => {
      expect(await shell.complete(typed)).toBe(line);
    });
  });
});
