import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, freePort, Program, removeDirectory, skipUnless, writeFiles } from '@steppe/testing';
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { RemoteShell } from './remote-shell.js';
import { script } from './scripts.js';
import { createProbe } from './connectivity-probe.js';

let root = '';
beforeEach(() => void (root = realpathSync(createTempDirectory())));
afterEach(() => removeDirectory(root));

const environment = () => ({ PATH: `${root}/stubs:${process.env['PATH']}` });
const textOf = (name: 'inspect' | 'install', call: readonly (string | number)[]) =>
  script(name, call, {
    PROGRAMS: `${root}/p`,
    COMMANDS: `${root}/bin`,
    UNITS: `${root}/units`,
    APT_LOCKS: `${root}/none ${root}/apt-lock`,
  });

function run(
  call: readonly (string | number)[],
  { name = 'install', input }: { name?: 'inspect' | 'install'; input?: Buffer } = {},
) {
  const { status, stdout } = spawnSync('sh', ['-ec', `exec 2>&1\n${textOf(name, call)}`], {
    env: environment(),
    input,
  });
  return { status, output: stdout.toString() };
}

function programs(files: Record<string, string>) {
  for (const [path, text] of Object.entries(files)) {
    writeFiles(root, { [path]: `#!/bin/sh\n${text}\n` });
    chmodSync(join(root, path), 0o755);
  }
}

const list = (path: string) => readdirSync(join(root, path)).toSorted();
const start = (text: string) => new Program('env', [`PATH=${environment().PATH}`, 'sh', '-ec', text], { runner: [] });

skipUnless(
  describe,
  process.platform === 'linux',
  'the scripts are for Linux',
)('the scripts that run on a machine', () => {
  test('remove only versions that no link, unit or process uses', async () => {
    const names = ['1', '2', '3', 'mapped', 'of-unit'].map((name) => `${name}-${process.pid}`);
    const [old = '', previous = '', current = '', mapped = '', ofUnit = ''] = names;
    writeFiles(root, Object.fromEntries(names.map((name) => [`p/versions/${name}/run`, ''])));
    writeFiles(root, { 'units/steppe.service': `ExecStart=${root}/p/versions/${ofUnit}/node\n` });
    const task = start(
      `cd ${root}/p; ln -s versions/${previous} current; cp /bin/sh versions/${mapped}; exec versions/${mapped}/sh -c 'echo ready; kill -STOP $$'`,
    );
    try {
      await task.waitFor('ready');
      expect(run(['activate', current])).toEqual({
        status: 0,
        output: `Removed ${root}/p/versions/${old}, which nothing uses.\n`,
      });
      // A repeated run must not lose the previous version.
      expect(run(['activate', current]).output).toBe('');
    } finally {
      task.kill('SIGKILL');
    }
    expect(list('p/versions')).toEqual([previous, current, mapped, ofUnit]);
    expect(readlinkSync(join(root, 'p/previous'))).toBe(`versions/${previous}`);
  });

  test('remove what an interrupted run has staged, and a damaged upload', () => {
    writeFiles(root, { 'p/staged.a/half': '', 'p/apt.log': '', 'files/main.mjs': 'code' });
    const archive = spawnSync('tar', ['-czC', join(root, 'files'), '.']).stdout;
    const unpack = [
      'unpack',
      'staged.b',
      'steppe',
      archive.length,
      createHash('sha256').update(archive).digest('hex'),
      0,
    ];
    run(['stage', 'staged.b', '']);
    expect(run(unpack, { input: archive }).status).toBe(0);
    expect([list('p'), list('p/staged.b/steppe')]).toEqual([['apt.log', 'lock', 'staged.b', 'versions'], ['main.mjs']]);
    expect(run(unpack, { input: archive.subarray(1) }).status).not.toBe(0);
    expect(list('p')).toEqual(['apt.log', 'lock', 'versions']);
  });

  test('label a version for SELinux, and publish it only if it runs', () => {
    programs({ 'p/staged.a/node/bin/node': 'exit 1', 'p/staged.b/node/bin/node': '', 'stubs/restorecon': 'echo "$@"' });
    expect(run(['finish_version', 'staged.a', 'a', '', '{}']).status).toBe(1);
    expect(run(['finish_version', 'staged.b', 'b', '#!/bin/sh\necho "$1"; cat', '{}']).output).toBe(
      `-R ${root}/p/staged.b\n`,
    );
    expect(list('p/versions')).toEqual(['b']);
    expect(run(['run_steppe', 'b', 'a\\nb $HOME', "it's *"]).output).toBe("it's *\na\\nb $HOME\n");
  });

  test('wait for the locks of apt, but not for ever', async () => {
    programs({ 'stubs/dpkg': '', 'stubs/apt-get': `flock -n ${root}/apt-lock echo "$@"` });
    const other = start(`exec 8>${root}/apt-lock; flock 8; echo locked; exec sleep 999`);
    try {
      await other.waitFor('locked');
      expect(run(['install_packages', 0, 'tar'])).toMatchObject({
        status: 1,
        output: expect.stringContaining('It has not ended'),
      });
      expect(readFileSync(join(root, 'p/pending-packages'), 'utf8')).toBe('tar\n');
      const installation = start(textOf('install', ['install_packages', 60, 'tar']));
      await installation.waitFor('Waiting for another installation');
      other.kill('SIGKILL');
      expect(await installation.exit).toBe(0);
    } finally {
      other.kill('SIGKILL');
    }
    expect(readFileSync(join(root, 'p/apt.log'), 'utf8')).toMatch(/update\n.*install tar\n/);
    expect(existsSync(join(root, 'p/pending-packages'))).toBe(false);
  });

  test('show why apt fails', () => {
    programs({ 'stubs/dpkg': '', 'stubs/apt-get': 'echo "E: no such package"; exit 100' });
    expect(run(['install_packages', 0, 'x'])).toMatchObject({
      status: 1,
      output: expect.stringContaining('no such package'),
    });
  });

  test('go on if the machine has its own unit for etcd', () => {
    programs({ 'stubs/systemctl': 'echo "File /etc/systemd/system/etcd.service already exists"; exit 1' });
    expect(run(['mask_etcd'])).toEqual({ status: 0, output: expect.stringContaining('Going on') });
  });

  test('go on without a package that is only wanted', () => {
    programs({ 'stubs/dpkg': '', 'stubs/apt-get': 'exit 100' });
    expect(run(['try_package', 0, 'restic'])).toEqual({ status: 0, output: expect.stringContaining('Going on') });
    expect(list('p')).not.toContain('pending-packages');
  });

  test('give a restore its file and its passphrase, and keep neither after a failure', () => {
    programs({ 'p/versions/a/run': 'echo "$1 $3"; cat "${2#-restore=}" -; exit 1' });
    expect(run(['run_restore', 4, 'a', 'secret', 'init'], { input: Buffer.from('file and more') })).toEqual({
      status: 1,
      output: 'init -passphrase-file=/dev/stdin\nfilesecret\n',
    });
    expect(list('p')).toEqual(['lock', 'versions']);
  });

  test('wait for cloud-init, even if it ends with errors', () => {
    const done = join(root, 'done');
    programs({
      'stubs/cloud-init': `[ -z "$2" ] || { touch ${done}; exit 2; }; [ -e ${done} ] || echo 'status: running'`,
    });
    const wait = () => run(['await_first_boot', 60], { name: 'inspect' });
    expect([wait(), wait()]).toEqual([
      { status: 0, output: 'Waiting until cloud-init has finished ...\n' },
      { status: 0, output: '' },
    ]);
  });

  skipUnless(
    test,
    existsSync('/usr/bin/systemd-socket-activate'),
    'systemd is not installed',
  )('hear a connection, and notice a closed port', async () => {
    const shell: Pick<RemoteShell, 'run'> = {
      run: async (_, text, streams) => {
        const child = spawn('sh', ['-ec', text]);
        for await (const line of createInterface({ input: child.stdout })) streams?.onLine?.(line);
        return '';
      },
    };
    const probe = createProbe(shell as RemoteShell, undefined as never);
    const port = await freePort();
    expect(await probe.findClosed('workstation', '127.0.0.1', [port])).toEqual([]);
    expect(await probe.dial([{ host: '127.0.0.1', port }])).toEqual(new Map());
  });
});
