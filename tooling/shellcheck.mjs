// Runs ShellCheck on the scripts that Steppe runs as root. npm has no build of it, so only CI insists on it.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';

const DIRECTORY = 'packages/cli/src/machine/scripts';
const files = [...readdirSync(DIRECTORY).map((name) => `${DIRECTORY}/${name}`), 'test/src/machine/rented-machine.sh'];
const { status, error } = spawnSync('shellcheck', files, { stdio: 'inherit' });
if (error?.code === 'ENOENT')
  process.stderr.write('The shell scripts were not checked, because shellcheck is not installed.\n');
else process.exitCode = status ?? 1;
