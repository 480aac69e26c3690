// Runs the install script of a package, and prints the new files. The token of a deployment may read logs, but no files.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { parseStrings } from './json-strings.js';
import { runShell } from './run-command.js';

const DEADLINE_MINUTES = 60;
const INTERMEDIATE =
  /^(?:node_modules|obj|obj\.target|\.deps|CMakeFiles|node_gyp_bins)$|^build-tmp-|\.(?:[oad]|mk|gypi)$|Makefile$/;

/**
 * Runs the install script of a native module.
 * @param directory - the package's directory, relative to `local/sources`
 * @returns the exit code
 */
export async function compileModule(helper: string, local: string, directory: string): Promise<number> {
  setTimeout(() => {
    process.stderr.write(`The install script has not ended within ${DEADLINE_MINUTES} minutes.\n`);
    process.exit(1);
  }, DEADLINE_MINUTES * 60_000);
  const [work, bin, home] = [join(local, 'work'), join(local, 'bin'), join(local, 'home')];
  cpSync(join(local, 'sources'), work, { recursive: true, verbatimSymlinks: true });
  process.chdir(join(work, directory));
  for (const each of [bin, home]) mkdirSync(each, { recursive: true });
  const gyp = join(local, 'tools/node_modules/node-gyp/bin/node-gyp.js');
  writeFileSync(join(bin, 'node-gyp'), `#!/bin/sh\nexec node ${gyp} "$@"\n`, { mode: 0o755 });
  const prefix = dirname(dirname(process.execPath));
  const PATH = [join(process.cwd(), 'node_modules/.bin'), bin, process.env['PATH']].join(':');
  Object.assign(process.env, {
    PATH,
    HOME: home,
    TMPDIR: home,
    npm_config_node_gyp: gyp,
    npm_config_loglevel: 'error',
    // Otherwise node-gyp downloads the headers.
    ...(existsSync(join(prefix, 'include/node/node.h')) && { npm_config_nodedir: prefix }),
  });
  const before = new Set(listFiles('.'));
  const script = parseStrings(readFileSync('package.json', 'utf8'), 'scripts').get('install') ?? 'node-gyp rebuild';
  const code = await runShell(helper, `exec >&2\n${script}`);
  if (code !== 0) {
    const missing = ['g++', 'make', 'python3'].filter(
      (tool) => !PATH.split(':').some((each) => existsSync(join(each, tool))),
    );
    // The deployment looks for this line.
    if (missing.length > 0)
      await new Promise((resolve) => process.stderr.write(`\nThis node lacks ${missing.join(', ')}.\n`, resolve));
    return code;
  }
  const files = listFiles('.')
    .filter((name) => !before.has(name))
    .map((name) => ({ name, isExecutable: (statSync(name).mode & 0o100) !== 0, base64: readFileSync(name, 'base64') }));
  const lines = gzipSync(JSON.stringify(files))
    .toString('base64')
    .replaceAll(/.{1,4096}/g, '$&\n');
  await new Promise((resolve) => process.stdout.write(lines, resolve));
  return 0;
}

const listFiles = (directory: string): readonly string[] =>
  readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (INTERMEDIATE.test(entry.name)) return [];
    if (entry.isDirectory()) return listFiles(path);
    return statSync(path, { throwIfNoEntry: false })?.isFile() === true ? path : [];
  });
