import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findCredentials } from './credentials.js';
import { createHelperRunner } from './helper-program.js';
import { imageName } from './image-name.js';

const directory = createTempDirectory();
let helpers = 0;

/** Asks a helper that is a shell script, or one that does not exist. */
function ask(script: string | undefined, clock = new SimClock()) {
  helpers += 1;
  const path = join(directory, `docker-credential-${helpers}`);
  if (script !== undefined) writeFileSync(path, `#!/bin/sh\n${script}`, { mode: 0o755 });
  const run = createHelperRunner({ environment: { PATH: `${directory}:${process.env['PATH']}` }, clock });
  return findCredentials(
    imageName('r.example/app'),
    { auth: { username: '', password: '', email: '', serverAddress: '' } },
    { config: '', helper: `${helpers}` },
    { run, readFile: () => Promise.resolve('') },
  );
}

test.each([
  'echo credentials not found in native keychain; exit 1',
  `echo '{"ServerURL":"r.example","Username":"","Secret":""}'`,
])('a helper without an entry leaves the pull anonymous (%#)', (script) =>
  expect(ask(script)).resolves.toBeUndefined(),
);

test.each([
  [undefined, "is not in the agent's PATH"],
  ['echo pass not initialized; exit 1', 'failed for "r.example" with exit code 1: pass not initialized'],
  ['echo token expired >&2; exit 3', 'with exit code 3: token expired'],
  ['kill -TERM $$', 'with signal SIGTERM'],
  ['echo hunter2', /did not answer with a JSON object$/],
  [`echo '{"Secret":"hunter2"}'; exit 1`, /with exit code 1$/],
])('other failures of a helper name their cause, but no secret (%j)', (script, cause) =>
  expect(ask(script)).rejects.toThrow(cause),
);

test('a helper that waits for a passphrase is ended', async () => {
  const clock = new SimClock();
  const failure = ask('exec sleep 1000', clock).catch((error: unknown) => error);
  await eventually(() => expect(clock.pending).toBe(1));
  await clock.advance(60_000);
  expect(String(await failure)).toContain('did not answer for "r.example" within 60 s');
});
