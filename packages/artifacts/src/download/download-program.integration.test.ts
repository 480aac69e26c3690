import { beforeEach, expect, test } from '@jest/globals';
import { defaultAgentConfig } from '@steppe/config';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { exampleRequest } from '../testing/example-request.js';
import { DownloadProgram } from './download-program.js';
import { downloadSettings } from './download-settings.js';

let directory: string;
beforeEach(() => {
  directory = createTempDirectory();
  mkdirSync(join(directory, 'alloc/web/tmp'), { recursive: true });
  mkdirSync(join(directory, 'others'));
});

const logger = new RecordingLogger();

/** Runs a script instead of the real program. */
function run(
  script: string,
  { signal = new AbortController().signal, artifact = {}, home = '/home/me' } = {},
): Promise<void> {
  const program = join(directory, 'program.mjs');
  writeFileSync(program, `import { appendFileSync } from 'node:fs';\n${script}`);
  const settings = downloadSettings({ client: { ...defaultAgentConfig().client, artifact } });
  const environment = { HOME: home, SECRET: 'hidden', HTTPS_PROXY: 'http://proxy' };
  const hiddenPaths = [
    directory,
    ...['data', 'agent key', 'data/open/key', 'missing'].map((name) => join(directory, name)),
  ];
  const created = new DownloadProgram({
    settings,
    environment,
    clock: new SystemClock(),
    logger,
    program,
    hiddenPaths,
  });
  const request = exampleRequest(join(directory, 'alloc/web'), { source: 'x' });
  return created.run(request, { folder: join(directory, 'alloc'), allocations: join(directory, 'others'), signal });
}

test('a download can only write to the directory of its allocation', async () => {
  await run(`
    const write = (path) => { try { appendFileSync(path, 'x'); } catch {} };
    write('${directory}/alloc/web/inside');
    write('${directory}/outside');
    process.stdout.write('{}', () => process.exit());`);
  expect(existsSync(join(directory, 'alloc/web/inside'))).toBe(true);
  // Some containers and systems do not permit it, which the log then says.
  const isIsolated = logger.messages('warn').length === 0;
  expect(existsSync(join(directory, 'outside'))).toBe(!isIsolated);
});

test('a download sees only the variables that the node passes on', async () => {
  const artifact = { set_environment_variables: 'HTTPS_PROXY, MISSING', disable_filesystem_isolation: true };
  const script = `
    appendFileSync('${directory}/seen', JSON.stringify(process.env));
    process.stdout.write('{"problem":"no"}', () => process.exit());`;
  await expect(run(script, { artifact })).rejects.toThrow('no');
  expect(JSON.parse(readFileSync(join(directory, 'seen'), 'utf8'))).toEqual({
    PATH: '/usr/local/bin:/usr/bin:/bin',
    HOME: '/home/me',
    TMPDIR: join(directory, 'alloc/web/tmp'),
    HTTPS_PROXY: 'http://proxy',
  });
});

test('a download ends when the task is no longer wanted, and its failure has a reason', async () => {
  const artifact = { disable_filesystem_isolation: true };
  await expect(run('throw new Error("broken")', { artifact })).rejects.toThrow(/exited unexpectedly: .*broken/s);
  const wanted = new AbortController();
  const running = run(`appendFileSync('${directory}/begun', ''); process.stdin.resume();`, {
    artifact,
    signal: wanted.signal,
  });
  wanted.abort(new Error('killed'));
  await expect(running).rejects.toThrow('killed');
});

test.each(['home', 'data'])('a download cannot read the files of the agent, with %s as its home', async (home) => {
  const shown = ['alloc/web/file', 'data/open/file', `${home}/.netrc`, `${home}/.ssh/known_hosts`];
  const files = [...shown, 'agent key', 'data/state', 'data/open/key', 'others/a/file', `${home}/.config/steppe/token`];
  for (const name of files) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), 'x');
  }
  const script = `
    import { readFileSync } from 'node:fs';
    const read = (path) => { try { return readFileSync(path, 'utf8'); } catch {} };
    const roots = ['', '/dev/view', '/proc/${process.pid}/root'];
    const seen = ${JSON.stringify(files)}.filter((name) => roots.some((root) => read(root + '${directory}/' + name)));
    process.stdout.write(JSON.stringify({ problem: seen.join() }), () => process.exit());`;
  const artifact = { filesystem_isolation_extra_paths: [`d:r:${directory}/data/open`] };
  const error: unknown = await run(script, { artifact, home: join(directory, home) }).catch((cause: unknown) => cause);
  const isIsolated = logger.messages('warn').length === 0;
  expect(error).toHaveProperty('message', (isIsolated ? shown : files).join());
});
