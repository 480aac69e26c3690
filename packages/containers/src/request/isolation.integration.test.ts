import { afterEach, expect, test } from '@jest/globals';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Fields } from '../settings/settings-reader.js';
import { DriverUnderTest } from '../testing/driver-under-test.js';
import { EXAMPLE_ALLOC } from '../testing/example-task.js';

const STRICT = { pids_limit: 100 };
const OTHER = 'db-5e8a1f2c-0000-4000-8000-000000000002';
const DRIVERS = ['docker', 'podman'];

const subjects: DriverUnderTest[] = [];
afterEach(() => Promise.all(subjects.splice(0).map((subject) => subject.close())));

function configure(driver: string, plugin: Fields): Promise<DriverUnderTest> {
  const subject = new DriverUnderTest();
  subjects.push(subject);
  writeFileSync(join(subject.task().taskFolder, 'profile.json'), '{}');
  return subject.configure(driver, plugin);
}

/** Starts a task with a permission, and then with its default. @returns the refusal */
async function startWithout(permission: string, driver: string, task: Fields): Promise<unknown> {
  await (await configure(driver, { allow_privileged: true, [permission]: true })).start(task);
  const strict = await configure(driver, { allow_privileged: true });
  return strict.start(task);
}

const cases = (drivers: readonly string[], tasks: readonly Fields[]): (readonly [string, Fields])[] =>
  drivers.flatMap((driver) => tasks.map((task) => [driver, task] as const));
const networks = (...modes: readonly string[]): Fields[] => modes.map((mode) => ({ network_mode: mode }));
const options = (...all: readonly string[]): Fields[] =>
  all.map((option) => ({ security_opt: ['no-new-privileges', option] }));

test.each([
  ...cases(DRIVERS, networks(`container:${OTHER}`, 'container:3f', 'ns:/run/netns/a')),
  ...cases(
    ['docker'],
    networks(
      `container:/${OTHER}`,
      `container:a-${EXAMPLE_ALLOC}-${OTHER}`,
      `bridge,container:${OTHER}`,
      `ns:/a-${EXAMPLE_ALLOC}`,
    ),
  ),
  ...cases(
    ['docker'],
    ['pid_mode', 'ipc_mode', 'uts_mode', 'userns_mode', 'cgroupns'].map((key) => ({ [key]: `container:${OTHER}` })),
  ),
  ...cases(['podman'], [{ userns: 'ns:/run/a' }, { ipc_mode: `container:${OTHER}` }, ...networks(`task:${OTHER}:`)]),
])('%s: %j needs allow_foreign_namespaces', async (driver, task) => {
  await expect(startWithout('allow_foreign_namespaces', driver, task)).rejects.toThrow(
    'needs allow_foreign_namespaces',
  );
});

test.each([
  ...cases(DRIVERS, options('seccomp=unconfined', 'seccomp=profile.json', 'apparmor=unconfined', 'label=disable')),
  ...cases(
    ['docker'],
    options(
      'seccomp:unconfined',
      'apparmor:other',
      'label:disable',
      'label=type:spc_t',
      'writable-cgroups=true',
      'no-new-privileges=false',
    ),
  ),
  ...cases(['podman'], [{ selinux_opts: ['disable'] }, { apparmor_profile: 'unconfined' }]),
])('%s: %j needs allow_unconfined', async (driver, task) => {
  await expect(startWithout('allow_unconfined', driver, task)).rejects.toThrow('needs allow_unconfined');
});

test.each([
  ...cases(
    ['docker'],
    networks('host', 'containers', `container:db-${EXAMPLE_ALLOC}`, `container:nomad_init_${EXAMPLE_ALLOC}`),
  ),
  ...cases(['docker'], options('no-new-privileges:true', 'apparmor=docker-default')),
  ...cases(
    ['podman'],
    [...networks('task:db', 'slirp4netns:cidr=10.0.3.0/24'), ...options('mask=/a:/b'), { apparmor_profile: '' }],
  ),
])('%s: %j needs no permission', async (driver, task) => {
  await expect((await configure(driver, STRICT)).start(task)).resolves.toBeDefined();
});

const LIMITS: readonly (readonly [plugin: Fields, task: Fields, limit: number])[] = [
  [{}, {}, 4_096],
  [{}, { pids_limit: 0 }, 4_096],
  [{}, { pids_limit: -1 }, 4_096],
  [{ pids_limit: 9_000 }, { pids_limit: 9_000 }, 9_000],
  [{ pids_limit: 100 }, { pids_limit: -1 }, 100],
  [{ pids_limit: 100 }, { pids_limit: 7 }, 7],
  [{ pids_limit: 0 }, {}, -1],
  [{ pids_limit: -1 }, {}, -1],
];

test.each(DRIVERS.flatMap((driver) => LIMITS.map((row) => [driver, ...row] as const)))(
  '%s: a node with %j and a task with %j limit processes to %i',
  async (driver, plugin, task, limit) => {
    const subject = await configure(driver, plugin);
    await subject.start(task);
    expect(subject.requests('POST /containers/create')).toMatchObject([{ body: { HostConfig: { PidsLimit: limit } } }]);
    expect(subject.events).toHaveLength(task['pids_limit'] === -1 ? 1 : 0);
  },
);

test.each(DRIVERS)('%s: a strict node shows its settings, and refuses a higher pids_limit', async (driver) => {
  const subject = await configure(driver, STRICT);
  expect((await subject.driver.fingerprint()).attributes).toMatchObject({
    [`driver.${driver}.pids.limit`]: '100',
    [`driver.${driver}.foreign_namespaces.enabled`]: '0',
    [`driver.${driver}.unconfined.enabled`]: '0',
  });
  await expect(subject.start({ pids_limit: 101 })).rejects.toThrow('pids_limit cannot be greater');
});

test.each(DRIVERS)('%s: by default, a task cannot raise its process limit', async (driver) => {
  await expect((await configure(driver, {})).start({ pids_limit: 9_000 })).rejects.toThrow('set pids_limit = 9000');
});
