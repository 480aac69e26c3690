import { spawnSync } from 'node:child_process';

/**
 * Publishes tarballs in their order, so that each package finds its dependencies. Those whose version is already in the
 * registry are left out: after a failure, run it again.
 * @param tarballs - see `packedIn`
 * @param flags - for `npm publish`, such as `--dry-run`, `--registry=URL` and `--tag=beta`
 */
export function release(tarballs, flags) {
  const registry = flags.filter((flag) => flag.includes('registry='));
  for (const { name, version, file } of tarballs) {
    const known = npm(['view', `${name}@${version}`, 'version', ...registry], 'pipe');
    if (known.status === 0 && known.stdout.trim() !== '') {
      process.stdout.write(`${name} ${version} is already published\n`);
      continue;
    }
    if (known.status !== 0 && !known.stderr.includes('E404')) throw new Error(`npm view failed:\n${known.stderr}`);
    // npm 10 would make a prerelease the `latest` version, and npm 11 refuses one without a tag. A later flag wins.
    const tag = /^[\d.]+-/.test(version) ? ['--tag=next'] : [];
    const { status } = npm(['publish', file, '--access=public', ...tag, ...flags], 'inherit');
    if (status !== 0) throw new Error(`${name} ${version} could not be published; nothing after it was`);
    process.stdout.write(`published ${name} ${version}\n`);
  }
}

const npm = (args, output) =>
  spawnSync('npm', args, {
    encoding: 'utf8',
    stdio: ['inherit', output, output],
    shell: process.platform === 'win32',
  });
