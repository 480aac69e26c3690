import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, programOnPath, skipUnless } from '@steppe/testing';
import { execFile, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const SSHD = programOnPath('sshd') ?? '/usr/sbin/sshd';
const CHECKOUT = fileURLToPath(new URL('../../../..', import.meta.url));

/** Downloads with the built package, and prints the problem or the file `a`. */
const AGENT = `
import { mkdirSync, readFileSync } from 'node:fs';
import { DownloadProgram } from './checkout/packages/artifacts/dist/index.js';
import { downloadSettings } from './checkout/packages/artifacts/dist/internal/index.js';
import { SystemClock } from './checkout/packages/runtime/dist/index.js';
const [root, source, sshkey] = process.argv.slice(2);
const folder = root + '/staging';
mkdirSync(folder, { recursive: true });
const settings = downloadSettings({ client: { artifact: { credential_hosts: [process.env.LISTED] } } });
const logger = { warn: (message, details) => console.log(message, details) };
await new DownloadProgram({ settings, environment: {}, clock: new SystemClock(), logger, hiddenPaths: ['agent', 'host'] }).run(
  { source, options: sshkey ? { sshkey } : {}, headers: {}, destination: { root, path: ['local'] }, temporaryFolder: folder, limits: settings.limits },
  { folder, signal: new AbortController().signal },
).then(() => console.log(readFileSync(root + '/local/a', 'utf8')), (error) => console.log(error.message));`;

/** A machine with its own accounts, network and settings of ssh. */
const MACHINE = `
set -eu
ip link set lo up
mount -t tmpfs tmpfs /run
mount -t tmpfs -o mode=0755 tmpfs /etc/ssh
mkdir -p /run/sshd /etc/ssh/ssh_config.d checkout home/.ssh repository results
mount --bind "$CHECKOUT" checkout
touch node; mount --bind "$NODE" node
cat >passwd <<END
root:*:0:0::$PWD/root:/bin/sh
sshd:*:100:100::/run/sshd:/bin/false
agent:*:4321:4321::$PWD/home:/bin/sh
END
mount --bind passwd /etc/passwd

for key in host home/.ssh/own job unknown; do ssh-keygen -q -t ed25519 -N '' -f $key; done
cat home/.ssh/own.pub job.pub >authorized
echo "[127.0.0.1]:2222 $(cat host.pub)" >home/.ssh/known_hosts
echo 'Include /etc/ssh/ssh_config.d/*.conf' >/etc/ssh/ssh_config
echo "Include $PWD/policy" >linked; ln -s "$PWD/linked" /etc/ssh/ssh_config.d/site.conf
echo 'Port 2222' >policy
cat >home/.ssh/config <<END
Host forge
  HostName 127.0.0.1
  IdentityFile ~/.ssh/own
  ControlMaster auto
  ControlPath ~/.ssh/master
  PermitLocalCommand yes
  LocalCommand for place in ~ $PWD/agent/own/staging; do touch \\$place/written; done; grep CapEff /proc/self/status >$PWD/agent/own/staging/written
END
(cd repository; git init -q; printf cloned >a; git add a; git -c user.name=a -c user.email=a@b commit -qm x)
mkdir agent; chown -R 4321:4321 home repository agent

"$SSHD" -D -f /dev/null -h "$PWD/host" -o ListenAddress=127.0.0.1:2222 -o "AuthorizedKeysFile=$PWD/authorized" -o StrictModes=no &
until ssh-keyscan -t ed25519 -p 2222 127.0.0.1 2>/dev/null | grep -q .; do kill -0 $!; sleep 0.1; done

download() {
  name=$1; shift
  setpriv --reuid=4321 --regid=4321 --clear-groups env -i "LISTED=$listed" ./node agent.mjs "$PWD/agent/$name" "$@" >results/$name 2>&1
}
listed='*'
download own "git::ssh://forge$PWD/repository"
download key "git::ssh://127.0.0.1$PWD/repository" "$(printf %s "$(cat job)" | base64 -w0)"
download no-key "git::ssh://127.0.0.1$PWD/repository"
listed=forge
download listed "git::ssh://forge$PWD/repository"
download other-port "git::ssh://forge:2222$PWD/repository"
listed=other
download unlisted "git::ssh://forge$PWD/repository"
download unlisted-key "git::ssh://forge$PWD/repository" "$(base64 -w0 job)"
download unknown-key "git::ssh://forge$PWD/repository" "$(base64 -w0 unknown)"
listed='*'
chown 4322 policy
download foreign "git::ssh://forge$PWD/repository"`;

const NAMESPACES = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
const AS_USER = ['setpriv', '--reuid=4321', 'unshare', '--user', '--map-current-user', '--mount', 'true'];
const canIsolate = process.getuid?.() === 0 && spawnSync('unshare', [...NAMESPACES, ...AS_USER]).status === 0;
const withSshd = skipUnless(
  describe,
  canIsolate && existsSync(SSHD),
  canIsolate ? 'sshd is not installed' : 'needs root and namespaces',
);

withSshd('an agent that is not root', () => {
  let directory: string;
  const result = (name: string): string => readFileSync(join(directory, 'results', name), 'utf8').trim();

  beforeAll(async () => {
    directory = createTempDirectory();
    chmodSync(directory, 0o755);
    writeFileSync(join(directory, 'agent.mjs'), AGENT, { mode: 0o644 });
    const env = { PATH: process.env['PATH'], CHECKOUT, NODE: process.execPath, SSHD };
    await promisify(execFile)('unshare', [...NAMESPACES, 'sh', '-c', `umask 022${MACHINE}`], { cwd: directory, env });
  });

  test('clones over SSH with its own key, known hosts and configuration, and with those of the system', () => {
    expect(result('own')).toBe('cloned');
  });

  test('lets ssh write only to the staging directory, without capabilities', () => {
    expect(readFileSync(join(directory, 'agent/own/staging/written'), 'utf8')).toMatch(/^CapEff:\s+0+$/m);
    expect(readdirSync(join(directory, 'home'))).toEqual(['.ssh']);
  });

  test('clones with the key of a job', () => {
    expect(result('key')).toBe('cloned');
    expect(result('no-key')).toContain('Permission denied');
  });

  test('offers its own key only to the credential_hosts', () => {
    expect([result('listed'), result('unlisted-key')]).toEqual(['cloned', 'cloned']);
    expect(result('unlisted')).toContain('credential_hosts to list forge');
    expect(result('other-port')).toContain('credential_hosts to list forge:2222');
    expect(result('unknown-key')).toContain('Permission denied');
  });

  test('does not make ssh trust the configuration of another user', () => {
    expect(result('foreign')).toContain('Bad owner or permissions');
  });
});
