// `node record-corpus.js RELEASE`: runs the corpus on a release, and writes its results beside the corpus.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildRelease, type Release } from '../../upgrade/releases.js';
import { NAMES_EXTENSION, readNames } from './built-in-names.js';
import { attempt, CorpusAgent } from './corpus-agent.js';
import { CORPUS, readExtensions, type Result } from './entries.js';
import { readInstallCommands } from './install-commands.js';
import { checkExtensions, runPrograms, runScripts, runTasks } from './run-corpus.js';

const release = process.argv[2] as Release;
const checkout = buildRelease(release);
const extensions = readExtensions();
const results: Record<string, Result> = {};

/** @returns whether the agent has started */
async function recordExtensions(some: ReadonlyMap<string, string>): Promise<boolean> {
  const agent = new CorpusAgent(checkout, some);
  const start = await attempt(() => agent.start());
  const failed = Array.from(some.keys(), (name) => [`extensions/${name}`, start] as const);
  Object.assign(results, 'error' in start ? Object.fromEntries(failed) : await checkExtensions(agent, some.keys()));
  await agent.cluster.stop();
  return 'value' in start;
}

// An agent that refuses one extension says nothing about the others.
if (!(await recordExtensions(extensions))) for (const each of extensions) await recordExtensions(new Map([each]));

const plain = await new CorpusAgent(checkout, new Map([['names', NAMES_EXTENSION]])).start();
const commands = plain.cluster.write('commands.mjs', extensions.get('commands') ?? '');
Object.assign(results, await runTasks(plain), await runScripts(plain, checkout, commands), await runPrograms(checkout));
const record = { results, installs: readInstallCommands(checkout), names: await readNames(plain, checkout) };
await plain.cluster.stop();
// Messages name temporary files.
const text = JSON.stringify(record, undefined, 2).replaceAll(/(?:file:\/\/)?\/(?:tmp|root|home)\/[\w./@-]+/g, 'FILE');
writeFileSync(join(CORPUS, `${release}.json`), `${text}\n`);
