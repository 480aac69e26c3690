import { mapLimit } from '@steppe/runtime/internal';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { bundlePath } from '../../kit/programs.js';
import { RELEASE_ENVIRONMENT } from '../../upgrade/releases.js';
import { createProgramDirectory } from '../program-directory.js';
import { attempt, type CorpusAgent, type TaskRun } from './corpus-agent.js';
import { readEntries, type Result, type Results } from './entries.js';

const PARALLEL = 3;

/** Gives each entry its result. */
async function each(
  kind: string,
  entries: Readonly<Record<string, string>>,
  run: (name: string, text: string) => Promise<Result>,
): Promise<Results> {
  const named = async ([name, text]: [string, string]) => [`${kind}/${name}`, await run(name, text)] as const;
  return Object.fromEntries(await mapLimit(Object.entries(entries), PARALLEL, named));
}

async function output(program: string, args: readonly string[], cwd: string, variables: object = {}): Promise<string> {
  const env = { ...process.env, ...RELEASE_ENVIRONMENT, ...variables };
  const result = await promisify(execFile)(program, args, { cwd, env }).catch(({ stderr }: { stderr: string }) => {
    throw new Error(/^.*(?:Error|error).*$/m.exec(stderr)?.[0] ?? stderr.trim().split('\n').at(-1));
  });
  return result.stdout;
}

export function checkExtensions(agent: CorpusAgent, names: Iterable<string>): Promise<Results> {
  const files = readEntries('extensions');
  const own = Object.fromEntries(Array.from(names, (name) => [name, '']));
  return each('extensions', own, (name) => agent.check(name, files[`${name}.check`]));
}

/** @param onEnd - gets what the results leave out */
export const runTasks = (agent: CorpusAgent, onEnd?: (name: string, run: TaskRun) => void): Promise<Results> =>
  each('tasks', readEntries('tasks'), (name, source) =>
    attempt(async () => {
      const Config = { module: agent.cluster.write(`tasks/${name}`, source), args: ['real'] };
      const run = await agent.runTask(name, { Driver: 'node', Config });
      onEnd?.(name, run);
      const lines = run.output.split('\n').slice(0, -1);
      if (lines.length === 0) throw new Error('nothing has run');
      if (new Set(lines).size < lines.length) throw new Error('the function has run twice');
      return run.output;
    }),
  );

/** @param commands - the module of the extension that has commands */
export function runScripts({ agent }: CorpusAgent, checkout: string, commands: string): Promise<Results> {
  const steppe = `steppe() { "${process.execPath}" "${bundlePath('server', checkout)}" "$@"; }`;
  const variables = { NOMAD_ADDR: agent.url, NOMAD_TOKEN: agent.token, COMMANDS: commands };
  return each('scripts', readEntries('scripts'), (_, script) =>
    attempt(() => output('bash', ['-eo', 'pipefail', '-c', `${steppe}\n${script}`], createTempDirectory(), variables)),
  );
}

export function runPrograms(checkout: string): Promise<Results> {
  const programs = readEntries('programs');
  const directory = writeFiles(createProgramDirectory(checkout), programs);
  return each('programs', programs, (name) => attempt(() => output(process.execPath, [name], directory)));
}
