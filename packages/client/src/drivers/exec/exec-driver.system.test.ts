import { beforeEach, describe, expect, test } from '@jest/globals';
import { SystemClock } from '@steppe/runtime';
import { createTempDirectory, eventually, programOnPath, RecordingLogger, skipUnless } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { TaskCgroups } from '../../cgroups/task-cgroups.js';
import { observeTask } from '../../isolation/observe-task.js';
import { DRIVER_CONFORMANCE } from '../../testing/driver-conformance.js';
import type { RunningTask, TaskStart } from '../task-driver.js';
import type { AllocContext } from '../alloc-context.js';
import { ExecDriver } from './exec-driver.js';
import { execOptions, type ExecOptions } from './exec-options.js';

const driverWith = (config = {}, options: Partial<ExecOptions> = {}) =>
  new ExecDriver(
    { ...execOptions(config), ...options },
    {
      clock: new SystemClock(),
      cgroups: new TaskCgroups({}, { logger: new RecordingLogger() }),
      program: fileURLToPath(new URL('../../../dist/drivers/supervisor/task-supervisor.js', import.meta.url)),
    },
  );
const driver = driverWith();
const { attributes, detected, healthDescription } = await driver.fingerprint();

const root = createTempDirectory();
let allocation: string;
beforeEach(() => {
  allocation = createTempDirectory(root);
  for (const name of ['alloc/logs', 'main/local', 'main/secrets', 'main/tmp', 'volume']) {
    mkdirSync(join(allocation, name), { recursive: true });
    chmodSync(join(allocation, name), 0o777);
  }
});

function startOf(script: string, { surroundings = {}, config = {}, ...rest }: StartChanges = {}): TaskStart {
  const shared = join(allocation, 'alloc');
  const taskDirectory = join(allocation, 'main');
  return {
    allocId: 'a1',
    taskName: 'main',
    config: { command: 'sh', args: ['-c', script], ...config },
    env: { PATH: '/usr/bin:/bin', 'odd.name': 'kept' },
    user: '',
    resources: { cpu: 100, memoryMb: 32, memoryMaxMb: 0 } as TaskStart['resources'],
    taskFolder: taskDirectory,
    logFolder: join(shared, 'logs'),
    logs: { maxFiles: 1, maxFileSizeMb: 1, disabled: false },
    surroundings: {
      folders: { allocation, shared, local: join(taskDirectory, 'local'), secrets: join(taskDirectory, 'secrets') },
      origin: {} as AllocContext['origin'],
      ports: [],
      mounts: [],
      cores: [],
      ...surroundings,
    },
    ...rest,
  };
}
interface StartChanges extends Partial<Omit<TaskStart, 'surroundings' | 'config'>> {
  readonly surroundings?: Partial<AllocContext>;
  readonly config?: object;
}

const log = (name: string): string => readFileSync(join(allocation, 'alloc', 'logs', `main.${name}.0`), 'utf8');

/** Runs a script to its end. @returns its output and exit status */
async function run(script: string, changes: StartChanges = {}, by = driver) {
  const task = await by.start(startOf(script, changes));
  const exit = await task.exit;
  return { exit, stdout: log('stdout'), stderr: log('stderr') };
}

/** Runs a script in a task. @returns its output */
async function beside(task: RunningTask, script: string): Promise<string> {
  const command = await task.execute?.({ command: ['sh', '-c', script], hasTerminal: false });
  if (command === undefined) throw new Error('the task runs no commands');
  command.stdin.end();
  return (await Promise.all([text(command.stdout), text(command.stderr)])).join('');
}

const volumeAt = (target: string, source = join(allocation, 'volume')) => ({
  surroundings: { mounts: [{ source, target, readOnly: false, propagation: 'private' } as const] },
});

describe('settings', () => {
  test.each([
    [{ work_dir: 'local' }, 'work_dir must be absolute but got relative path "local"'],
    [{ pid_mode: 'none' }, 'pid_mode'],
    [{ cap_add: ['CAP_SYS_ADMIN', 'net_admin'] }, 'the following capabilities: net_admin, sys_admin'],
    [{ pid_mode: 'host' }, 'needs allowed_modes { pid = ["host"] }'],
    [{ ipc_mode: 'host' }, 'needs allowed_modes { ipc = ["host"] }'],
    [{ shell: true }, 'config.shell is unknown'],
  ])('refuses %j', async (config, message) => {
    await expect(driver.start(startOf('true', { config }))).rejects.toThrow(message);
  });
});

if (detected) {
  const shell = (script: string) => ({ command: 'sh', args: ['-c', script] });
  test.each(DRIVER_CONFORMANCE)('$title', ({ run: check }) =>
    check({
      create: () => driver,
      folder: allocation,
      tasks: {
        waiting: shell('sleep 100'),
        ending: shell('true'),
        invalid: { command: 'sh', colour: 'red' },
        failing: shell('echo hello; exit 3'),
      },
      isDurable: true,
    }),
  );

  describe('an isolated task', () => {
    test('sees its own directories and processes, and the programs of the node', async () => {
      writeFileSync(join(allocation, 'volume', 'hello'), 'from the node');
      const mounts = [
        { source: join(allocation, 'volume'), target: '/data', readOnly: true, propagation: 'private' } as const,
      ];
      const dns = { servers: ['10.0.0.2'], searches: ['a.test'], options: [] };
      const script = `pwd; ls -d /root /home /alloc /local /secrets /tmp; cat /data/hello; echo; cat /etc/resolv.conf
        id -un; echo $PPID; echo x >/local/file; exit 3`;
      const { exit, stdout } = await run(script, { surroundings: { mounts, dns } });
      expect(stdout.split('\n')).toEqual([
        '/',
        '/alloc',
        '/local',
        '/secrets',
        '/tmp',
        'from the node',
        'nameserver 10.0.0.2',
        'search a.test',
        'nobody',
        '1',
        '',
      ]);
      expect(exit).toMatchObject({ exitCode: 3, signal: 0, oomKilled: false });
      expect(readFileSync(join(allocation, 'main', 'local', 'file'), 'utf8')).toBe('x\n');
    });

    test('as root has the usual capabilities of containers, but can change neither the system nor reach a disk', async () => {
      const script = `grep CapEff /proc/self/status; touch /usr/x /etc/x /sys/x || echo read-only
        mknod /tmp/disk b 7 0 && head -c1 /tmp/disk || echo no disk`;
      const { stdout } = await run(script, { user: 'root' });
      expect(stdout).toBe('CapEff:\t00000000a80405fb\nread-only\nno disk\n');
      const none = await run('grep CapEff /proc/self/status', { config: { cap_drop: ['all'] } });
      expect(none.stdout.slice(stdout.length)).toBe('CapEff:\t0000000000000000\n');
    });

    test('reads only what its user may read, and cannot become root', async () => {
      const volume = join(allocation, 'volume');
      writeFileSync(join(volume, 'private'), 'private', { mode: 0o600 });
      copyFileSync('/bin/cat', join(volume, 'cat'));
      chmodSync(join(volume, 'cat'), 0o4755);
      const script = `cd /data; cat private || ./cat private || setpriv --reuid=0 cat private || chmod 644 private || echo no`;
      expect((await run(script, volumeAt('/data'))).stdout).toBe('no\n');
      const config = { cap_add: ['dac_override'] };
      await expect(run(script, { config })).rejects.toThrow('the following capabilities: dac_override');
      const permissive = driverWith({ allow_caps: ['all'] });
      expect((await run(script, volumeAt('/data'), permissive)).stdout).toBe('no\nno\n');
      expect((await run(script, { ...volumeAt('/data'), config }, permissive)).stdout).toBe('no\nno\nprivate');
    });

    test("does not see the agent's files, even as root", async () => {
      const hiding = driverWith({}, { hiddenPaths: ['/etc/group', '/usr/share', '/usr/share/misc', '/etc/missing'] });
      const { stdout } = await run(
        'cat /etc/group; ls /usr/share; test -s /etc/passwd && echo rest',
        { user: 'root' },
        hiding,
      );
      expect(stdout).toBe('rest\n');
    });

    test.each(['/node', '/'])("does not see the agent's files in %s after they are replaced", async (target) => {
      const node = createTempDirectory();
      const change = (script: string): unknown => execFileSync('sh', ['-ec', `umask 022; ${script}`], { cwd: node });
      change(`chmod 755 .; mkdir -p opt/app opt/keys opt/live opt/closed links late; chmod 700 opt/closed
        for file in top.hcl "opt/it's *.hcl" opt/app/a.hcl opt/keys/key opt/closed/key opt/closed/other; do echo secret >"$file"; done
        echo public >'opt/.a b'; ln -s '.a b' opt/link; ln -s ../opt/keys/key links/key`);
      const hidden = [
        'top.hcl',
        "opt/it's *.hcl",
        'opt/app/a.hcl',
        'opt/keys',
        'opt/closed/key',
        'links/key',
        'late/key',
      ];
      const system = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
      const hiddenPaths = hidden.map((name) => join(node, name));
      const task = await driverWith({}, { chrootEnv: { ...system, [node]: target }, hiddenPaths }).start(
        startOf('sleep 100'),
      );
      await beside(task, 'true');
      change(`sed -i s/secret/secrets/ top.hcl links/key; sed -i.bak s/secret/secrets/ opt/it*; rm -r opt/app opt/keys; mkdir opt/app opt/keys
        for file in opt/app/a.hcl opt/keys/key ${target === '/' ? '' : 'late/key'}; do echo secret >$file; done
        echo edited >>'opt/.a b'; echo new >opt/live/file`);
      const seen = await beside(
        task,
        `cd ${target}; grep -rs secret top.hcl opt links late; cat opt/link opt/live/file`,
      );
      const flags = await beside(
        task,
        `grep -E ' (/node)?/opt(/live)? ' /proc/self/mountinfo | cut -d' ' -f6 | grep -v '^ro,.*nodev'`,
      );
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
      expect([seen, flags, log('stderr').replace('Killed\n', '')]).toEqual(['public\nedited\nnew\n', '', '']);
    });

    test.each(['off', 'default'])('shows an observer what it sees, and whether its filter is %s', async (seccomp) => {
      const task = await driverWith({ seccomp }, { hiddenPaths: ['/etc/group', '/usr/share'] }).start(
        startOf('sleep 100'),
      );
      await beside(task, 'true');
      const paths = ['/etc/group', '/etc/passwd', '/usr/share', '/usr/share/misc', '/usr/lib'];
      const observed = observeTask(
        join(allocation, 'main'),
        paths.map((source) => ({ source, target: source })),
      );
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
      expect(observed).toEqual({
        isUnlimited: false,
        isUnfiltered: seccomp === 'off',
        visible: ['/etc/passwd', '/usr/lib'],
      });
    });

    test('sees the processes of the node only if the node allows it', async () => {
      const allowing = driverWith({ allowed_modes: [{ pid: ['host'] }] });
      const { stdout } = await run(`ls -d /proc/${process.pid}`, { config: { pid_mode: 'host' } }, allowing);
      expect(stdout).toBe(`/proc/${process.pid}\n`);
    });

    test("has the kernel's settings read-only, and a /dev of its own", async () => {
      const { stdout } = await run('cut -d " " -f 5,6 /proc/self/mountinfo | cut -d , -f 1');
      const mounts = ['/proc/sys ro', '/sys ro', '/dev ro', '/dev/null rw', '/dev/pts rw', '/dev/shm rw'];
      expect(stdout.split('\n')).toEqual(expect.arrayContaining(mounts));
    });

    test("sees the file systems below a system directory read-only, without the agent's data", async () => {
      const [shown, disk] = [createTempDirectory(), createTempDirectory()];
      chmodSync(shown, 0o755);
      const mounts = [
        ['-t', 'tmpfs', 'tmpfs', disk],
        ['--bind', disk, join(shown, 'a b')],
        ['-t', 'tmpfs', 'tmpfs', join(shown, 'a b/inner')],
        ['-t', 'proc', 'proc', join(shown, 'proc')],
        ['--bind', allocation, join(shown, 'alias')],
      ];
      try {
        for (const args of mounts) execFileSync('mount', ['--make-private', '-o', 'X-mount.mkdir', ...args]);
        mkdirSync(join(disk, 'data'));
        for (const file of ['tool', 'inner/tool', 'data/key']) writeFileSync(join(shown, 'a b', file), '');
        chmodSync(allocation, 0o755);
        const system = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
        const by = driverWith({}, { chrootEnv: { ...system, [shown]: '/opt' }, hiddenPaths: [join(disk, 'data')] });
        const { stdout } = await run('cd /opt; touch "a b/new" "a b/inner/new"; find . -type f | sort', {}, by);
        expect(stdout).toBe('./a b/inner/tool\n./a b/tool\n');
      } finally {
        for (const args of mounts.toReversed()) execFileSync('umount', args.slice(-1));
      }
    });

    test('has only the files of chroot_env, which need not contain any tool', async () => {
      const libraries = Object.fromEntries(['/lib', '/lib64', '/usr/lib'].map((path) => [path, path]));
      const chrootEnv = { ...libraries, '/bin/sh': '/bin/sh', '/etc/passwd': '/opt/users', '/missing': '/missing' };
      const task = await driverWith({}, { chrootEnv }).start(startOf('exec 3<>/dev/ptmx; read -r never <&3'));
      const script = 'echo /bin/* /opt/* /etc/* /miss*; echo "$PATH"';
      expect(await beside(task, script)).toBe('/bin/sh /opt/users /etc/* /miss*\n/usr/bin:/bin\n');
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
    });

    test('has the entries of a directory that chroot_env puts at its root, except those that it has itself', async () => {
      const image = join(allocation, 'image');
      for (const name of ['opt', 'local']) {
        mkdirSync(join(image, name), { recursive: true });
        writeFileSync(join(image, name, 'file'), name);
      }
      symlinkSync('/opt', join(image, 'srv'));
      const chrootEnv = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
      const rooted = driverWith({}, { chrootEnv: { ...chrootEnv, [image]: '/' } });
      expect((await run('cat /srv/file /local/file', {}, rooted)).stdout).toBe('opt');
    });

    test("does not see the agent's files in a directory that chroot_env puts at its root", async () => {
      const image = join(allocation, 'image');
      mkdirSync(join(image, 'data'), { recursive: true });
      for (const name of ['agent.hcl', 'data/key', 'public']) writeFileSync(join(image, name), name);
      const chrootEnv = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
      const hiddenPaths = [join(image, 'agent.hcl'), join(image, 'data')];
      const rooted = driverWith({}, { chrootEnv: { ...chrootEnv, [image]: '/' }, hiddenPaths });
      expect((await run('cat /agent.hcl /data/key /public', {}, rooted)).stdout).toBe('public');
    });

    test('gets volumes below its directories and inside each other, whatever their order', async () => {
      const [outer, inner] = [join(allocation, 'volume'), join(allocation, 'inner')];
      mkdirSync(inner, { mode: 0o777 });
      writeFileSync(join(inner, 'file'), 'x');
      const mounts = [
        ...["/data/it's/deep", '/alloc/a', '/local/b c'].map((target) => ({ source: inner, target, readOnly: true })),
        { source: outer, target: '/data', readOnly: false },
      ].map((mount) => ({ ...mount, propagation: 'private' }) as const);
      const script = `cat "/data/it's/deep/file" /alloc/a/file '/local/b c/file'; touch /alloc/a/new`;
      const { stdout, stderr } = await run(script, { surroundings: { mounts } });
      expect([stdout, stderr]).toEqual(['xxx', expect.stringContaining('Read-only file system')]);
      expect(existsSync(join(allocation, 'alloc', 'a', 'file'))).toBe(false);
    });

    test('gets volumes at new paths in system directories, which keep their permissions and secrets', async () => {
      const [system, volume] = [join(allocation, 'system'), join(allocation, 'volume')];
      mkdirSync(join(system, 'private'), { recursive: true });
      for (const name of ['public', 'key', 'private/file']) writeFileSync(join(system, name), name);
      chmodSync(join(system, 'private'), 0o700);
      writeFileSync(join(volume, 'file'), 'x');
      const chrootEnv = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
      const by = driverWith(
        {},
        { chrootEnv: { ...chrootEnv, [system]: '/system' }, hiddenPaths: [join(system, 'key')] },
      );
      const mounts = [
        ...['/system/new/app', '/system/private/app', '/usr/steppe-test'].flatMap(
          (target) => volumeAt(target).surroundings.mounts,
        ),
        ...volumeAt('/system/app.conf', join(volume, 'file')).surroundings.mounts,
      ];
      const script = 'cd /system; cat new/app/file app.conf /usr/steppe-test/file public key private/file';
      expect((await run(script, { surroundings: { mounts } }, by)).stdout).toBe('xxxpublic');
      expect(readdirSync(system).toSorted()).toEqual(['key', 'private', 'public']);
    });

    test('takes empty settings as unset', async () => {
      expect((await run('pwd', { config: { work_dir: '', pid_mode: '', ipc_mode: '' } })).stdout).toBe('/\n');
    });

    test.each(['/alloc/link', '/alloc/link/new'])('does not get a volume at %s, behind a symlink', async (target) => {
      const outside = join(allocation, 'outside');
      mkdirSync(outside);
      symlinkSync(outside, join(allocation, 'alloc', 'link'));
      const outcome = await run('echo started', volumeAt(target)).then(({ stdout, stderr }) => stdout + stderr, String);
      expect(outcome).toContain(`a volume cannot be mounted at ${target}: the path has a symlink`);
      expect(outcome).not.toContain('started');
      expect(existsSync(join(outside, 'new'))).toBe(false);
    });

    test('gets a volume behind a symlink of the system, and nothing is created on the node', async () => {
      const system = join(allocation, 'system');
      mkdirSync(system);
      writeFileSync(join(allocation, 'volume', 'file'), 'volume');
      const chrootEnv = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
      const linked = driverWith({}, { chrootEnv: { ...chrootEnv, [system]: '/system' } });
      symlinkSync('/var/file', join(system, 'link'));
      const { stdout } = await run(
        'cat /system/link',
        volumeAt('/system/link', join(allocation, 'volume', 'file')),
        linked,
      );
      expect([stdout, existsSync('/var/file')]).toEqual(['volume', false]);
    });

    test('cannot write to a volume that the node has mounted read-only', async () => {
      const volume = join(allocation, 'volume');
      execFileSync('mount', ['--bind', '-o', 'ro', volume, volume]);
      try {
        expect((await run('touch /data/new', volumeAt('/data'))).stderr).toContain('Read-only file system');
      } finally {
        execFileSync('umount', [volume]);
      }
    });

    test.each([true, false])(
      'keeps the flags of volumes that are mountpoints, at any path (read-only: %s)',
      async (readOnly) => {
        const source = join(allocation, 'volume');
        const file = join(source, 'file');
        const target = '/a b#\\040,"\n/data';
        execFileSync('mount', ['-t', 'tmpfs', '-o', 'nosuid,noexec', 'tmpfs', source]);
        try {
          writeFileSync(file, 'x');
          execFileSync('mount', ['--bind', file, file]);
          const mounts = [
            { source, target },
            { source: file, target: '/new/file' },
          ].map((mount) => ({ ...mount, readOnly, propagation: 'private' as const }));
          const script = `cat /new/file '${target}/file'; grep '/data ' /proc/self/mountinfo | cut -d' ' -f6`;
          expect((await run(script, { surroundings: { mounts } })).stdout).toBe(
            `xx${readOnly ? 'ro' : 'rw'},nosuid,nodev,noexec,relatime\n`,
          );
        } finally {
          execFileSync('umount', ['--recursive', source]);
        }
      },
    );

    test('has limits for the paths that the agent looks up', async () => {
      await expect(run('', { config: { command: '/a'.repeat(2_000) } })).rejects.toThrow('too many links or levels');
      const mounts = Array(129).fill(volumeAt('/data').surroundings.mounts[0]);
      await expect(run('', { surroundings: { mounts } })).rejects.toThrow('may have 128 volume mounts');
    });

    test('cannot supply the programs that run before its user is set', async () => {
      const planted = `#!/usr/bin/sh\necho "$0 $(/usr/bin/id -u)" >>/local/ran\n`;
      for (const name of ['setpriv', 'mount', 'umount', 'rmdir', 'unshare', 'setsid']) {
        writeFileSync(join(allocation, 'volume', name), planted, { mode: 0o755 });
      }
      const env = { PATH: `${join(allocation, 'volume')}:/usr/bin:/bin`, GREETING: 'hello' };
      const task = await driver.start(startOf('exec sleep 100', { ...volumeAt('/usr/local/bin'), env }));
      // Asked at once, while the root is still being built.
      const script = 'id -un; echo $GREETING; ls -d /local /root 2>/dev/null';
      expect(await beside(task, script)).toBe('nobody\nhello\n/local\n');
      expect(existsSync(join(allocation, 'main', 'local', 'ran'))).toBe(false);
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
    });

    test('shares its files, limits and capabilities with commands beside it', async () => {
      const show = 'grep Cap /proc/self/status; cat /proc/self/cgroup; pwd';
      const config = { cap_drop: ['all'], work_dir: '/local' };
      const task = await driver.start(startOf(`(${show}) >/new; mv /new /seen; exec sleep 100`, { config }));
      await eventually(async () => expect(await beside(task, show)).toBe(await beside(task, 'cat /seen')));
      expect(await beside(task, show)).toContain('CapBnd:\t0000000000000000');
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
    });

    test('gets all variables, also those that shells do not know', async () => {
      const { stdout } = await run('', { config: { command: 'env', args: [] } });
      expect(stdout.trim().split('\n').toSorted()).toEqual(['PATH=/usr/bin:/bin', 'odd.name=kept']);
    });

    test('gets no files from the privileged part of a command', async () => {
      // `/proc/self` of the lower root leads here.
      const task = await driver.start(startOf('mkdir -p /task/proc/self; : >/local/ready; exec sleep 100'));
      await eventually(() => expect(existsSync(join(allocation, 'main', 'local', 'ready'))).toBe(true));
      const files = await beside(task, 'ls -A /task/proc/self');
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
      expect(files).toBe('');
    });

    test('is killed if it needs more memory than it may use', async () => {
      const { exit } = await run('exec tail /dev/zero');
      expect(exit).toMatchObject({ exitCode: 137, signal: 9, oomKilled: true });
    });

    test('ends with its process group', async () => {
      const task = await driver.start(startOf('trap "exit 5" INT; echo >/local/ready; while :; do sleep 0.02; done'));
      while (!isThere(join(allocation, 'main', 'local', 'ready')))
        await new Promise((resolve) => setTimeout(resolve, 5));
      await task.stop({ signal: '', timeoutMs: 120_000 });
      expect(await task.exit).toMatchObject({ exitCode: 5 });
    });
  });

  const programs = Object.fromEntries(['/bin', '/lib', '/lib64', '/usr'].map((path) => [path, path]));
  const chrooted = driverWith({}, { chrootEnv: programs });
  const printed = (expected: string) => eventually(() => expect(log('stdout')).toBe(expected));

  describe.each([
    ['the default root', driver],
    ['chroot_env', chrooted],
  ])('below its init, a task with %s', (_root, by) => {
    test.each([
      ['SIGINT', 2],
      ['SIGTERM', 15],
      ['SIGHUP', 1],
      ['SIGKILL', 9],
    ])('ends on %s without a handler', async (signal, number) => {
      const task = await by.start(startOf('echo ready; exec sleep 1000'));
      await printed('ready\n');
      await task.stop({ signal, timeoutMs: 600_000 });
      expect(await task.exit).toMatchObject({ exitCode: 128 + number, signal: number });
      expect(log('stderr')).toBe('');
    });

    test('gets its kill signal in a process group of its own', async () => {
      const task = await by.start(startOf("exec setsid sh -c 'echo ready; exec sleep 1000'"));
      await printed('ready\n');
      await task.stop({ signal: '', timeoutMs: 600_000 });
      expect(await task.exit).toMatchObject({ signal: 2 });
    });

    test('has its orphans reaped', async () => {
      const script = `orphan=$(sleep 1000 >&- & echo $!); kill $orphan
        while [ -e /proc/$orphan ]; do sleep 0.02; done; exit 7`;
      expect((await run(script, {}, by)).exit).toMatchObject({ exitCode: 7, signal: 0 });
    });

    test('gets each signal once, and its orphans get only the kill signal', async () => {
      const script = `orphan=$(sleep 1000 >&- & echo $!); trap 'echo hup' HUP; trap 'kill -0 $orphan && echo usr1' USR1
        trap 'echo int; exit 0' INT; echo ready; while :; do sleep 0.02; done`;
      const task = await by.start(startOf(script));
      await printed('ready\n');
      await task.signal('SIGHUP');
      await printed('ready\nhup\n');
      await task.signal('SIGUSR1');
      await printed('ready\nhup\nusr1\n');
      await task.stop({ signal: '', timeoutMs: 600_000 });
      expect([log('stdout'), (await task.exit).exitCode]).toEqual(['ready\nhup\nusr1\nint\n', 0]);
    });

    test('inherits no ignored signals, descriptors or capabilities from it', async () => {
      const { stdout } = await run("grep -E 'SigIgn|CapBnd' /proc/self/status; cd /proc/$$/fd; ls -d ?", {}, by);
      expect(stdout).toBe('SigIgn:\t0000000000000000\nCapBnd:\t0000000020040500\n0\n1\n2\n');
    });
  });

  describe('the init', () => {
    test('has the privileges, root and logs of its task', async () => {
      const script = `show() { grep -E '^(Uid|Gid|Groups|Cap|NoNewPrivs|Seccomp)' /proc/$1/status; ls /proc/$1/root/; }
        show 1 >/proc/1/fd/1; show $$ >/proc/1/fd/2`;
      const { stdout, stderr } = await run(script, { config: { cap_drop: ['all'] } });
      expect(stdout).toContain('secrets');
      expect(stdout).toBe(stderr);
    });

    test.each(['nobody', 'root'])('does not show %s the files that chroot_env leaves out', async (user) => {
      expect((await run('ls /proc/1/root/', { user }, chrooted)).stderr).toContain('Permission denied');
    });
  });

  const strict = driverWith({ seccomp: 'strict' });

  skipUnless(
    describe,
    attributes['driver.exec.seccomp'] !== 'unavailable',
    'perl is not installed',
  )('the seccomp filter', () => {
    // The arguments of `add_key` and `io_uring_setup` are invalid, so only the error shows whether they are denied.
    const probe = `perl -e 'for (${process.arch === 'x64' ? 248 : 217}, 425) { syscall $_, 0, 0, 0, 0, 0; print $! == 38 ? "denied " : "allowed " }'
      unshare --user true 2>&- && echo allowed || echo denied`;

    test.each([
      ['off', 'allowed allowed allowed\n'],
      ['default', 'denied allowed allowed\n'],
      ['strict', 'denied denied denied\n'],
    ])('applies seccomp = %s to a task and its commands', async (seccomp, expected) => {
      const by = driverWith({ seccomp });
      expect((await by.fingerprint()).attributes['driver.exec.seccomp']).toBe(seccomp);
      const task = await by.start(startOf(`${probe}; exec sleep 100`));
      await printed(expected);
      expect(await beside(task, probe)).toBe(expected);
      await task.stop({ signal: 'SIGKILL', timeoutMs: 0 });
    });

    test('leaves a task what its capabilities are for', async () => {
      const by = driverWith({ seccomp: 'strict', allow_caps: ['all'] });
      const config = { cap_add: ['sys_admin', 'setuid'] };
      const { stdout } = await run(`${probe}; grep NoNewPrivs /proc/self/status`, { config }, by);
      expect(stdout).toBe('denied denied allowed\nNoNewPrivs:\t0\n');
    });

    test("is loaded without the job's variables, which arrive unchanged", async () => {
      const env = {
        PERL5OPT: '-MMissing',
        PERL_UNICODE: 'SDA',
        LC_ALL: 'xx_XX',
        LD_PRELOAD: '/missing.so',
        TEXT: 'ü $a',
      };
      const { stdout, stderr } = await run('', { env, config: { command: 'env', args: [] } });
      expect(
        Object.fromEntries(
          stdout
            .trim()
            .split('\n')
            .map((line) => line.split('=')),
        ),
      ).toEqual(env);
      expect(stderr.trim().split('\n')).toEqual([expect.stringContaining('/missing.so')]);
    });
  });

  describe.each([
    ['default', driver],
    ['strict', strict],
  ])('with the %s filter', (_mode, by) => {
    const resources = { cpu: 1_000, memoryMb: 512, memoryMaxMb: 0 } as TaskStart['resources'];
    const withProgram = (name: string) =>
      skipUnless(test, programOnPath(name) !== undefined, `${name} is not installed`);

    async function expectCleanStop(task: RunningTask, exitCode = 0): Promise<void> {
      await task.stop({ signal: '', timeoutMs: 600_000 });
      expect(await task.exit).toMatchObject({ exitCode });
    }

    withProgram('pg_ctlcluster')('PostgreSQL answers a query and shuts down', async () => {
      const env = {
        PATH: `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql')[0]}/bin:/usr/bin:/bin`,
        PGDATA: '/local/db',
      };
      const task = await by.start(startOf("initdb --no-sync && exec postgres -F -h '' -k /tmp", { env, resources }));
      await eventually(() => expect(log('stderr')).toContain('ready to accept connections'));
      expect(await beside(task, "psql -h /tmp -Atc 'select 6 * 7' postgres")).toBe('42\n');
      await expectCleanStop(task);
    });

    withProgram('redis-server')('Redis saves in the background and shuts down', async () => {
      const task = await by.start(
        startOf('exec redis-server --port 0 --unixsocket /tmp/redis --dir /local', { resources }),
      );
      await eventually(async () => expect(await beside(task, 'redis-cli -s /tmp/redis set key 1')).toBe('OK\n'));
      await beside(task, 'redis-cli -s /tmp/redis bgsave');
      await eventually(() => expect(log('stdout')).toContain('Background saving terminated with success'));
      await expectCleanStop(task);
    });

    withProgram('javac')('a JVM starts threads and processes, and runs its shutdown hook', async () => {
      const source = `class Main { public static void main(String[] args) throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("stopped")));
        System.out.println(new ProcessBuilder("true").start().waitFor());
        Thread.currentThread().join();
      } }`;
      writeFileSync(join(allocation, 'main', 'local', 'Main.java'), source);
      const task = await by.start(startOf('exec java -Xmx128m /local/Main.java', { resources }));
      await printed('0\n');
      await expectCleanStop(task, 130);
      expect(log('stdout')).toBe('0\nstopped\n');
    });
  });
} else {
  test.skip(`an isolated task (skipped: ${healthDescription})`, () => undefined);
}

function isThere(file: string): boolean {
  try {
    readFileSync(file);
    return true;
  } catch {
    return false;
  }
}
