// Runs ShellCheck on the scripts that Steppe runs as root. npm has no build of it, so only CI insists on it.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';

const DIRECTORY = 'packages/cli/src/machine/scripts';
const files = readdirSync(DIRECTORY).map((name) => `${DIRECTORY}/${name}`);
const { status, error } = spawnSync('shellcheck', files, { stdio: 'inherit' });
if (error?.code === 'ENOENT') console.warn('The shell scripts were not checked, because shellcheck is not installed.');
else process.exitCode = status ?? 1;
