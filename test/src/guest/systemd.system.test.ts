// @needs registry
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import { canRunGuest, Guest } from './guest.js';
import { api, installTarballs, startUnits, WITHIN_MS } from './steppe-guest.js';

jest.setTimeout(3 * WITHIN_MS);

const isRequested = process.env['STEPPE_TEST_GUEST'] === '1';

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Record<string, { State: string; Restarts: number; Events: { DisplayMessage: string }[] }> | null;
}

/** Notes its start and its kill signal in a file of the allocation, and then exits with 0. */
const MARKING = `umask 0; mark() { echo "$NOMAD_TASK_NAME $1" >>$NOMAD_ALLOC_DIR/data/marks; }
  trap 'mark stops; exit 0' USR1; mark starts; while :; do sleep 9000 & wait; done`;

/** Expands to the pid of the process that listens on the supervisor's socket. */
const SUPERVISOR = String.raw`$(ss -Hxlp | grep 'supervisor-.*sock' | grep -oP 'pid=\K\d+')`;

const task = (Name: string, Driver: string, script: string, more: object = {}) => ({
  Name,
  Driver,
  Config: { command: '/bin/sh', args: ['-c', script], ...(Driver === 'docker' && { image: 'shell:1' }) },
  Resources: { CPU: 20, MemoryMB: 32 },
  KillSignal: 'SIGUSR1',
  KillTimeout: 30e9,
  ...more,
});

// The tests build on each other, because a boot takes long.
skipUnless(
  describe,
  isRequested,
  'STEPPE_TEST_GUEST is not set',
)('on Debian with systemd and cgroup v2', () => {
  let guest: Guest;
  beforeAll(async () => {
    if (!canRunGuest()) throw new Error('the guest needs root on x86-64, qemu-system-x86, debootstrap and e2fsprogs');
    guest = new Guest(installTarballs);
    await guest.boot();
    await startUnits(guest);
  });
  afterAll(() => (guest as Guest | undefined)?.delete());

  const register = (ID: string, Type: string, ...Tasks: readonly object[]) => {
    const group = {
      Name: 'g',
      RestartPolicy: { Attempts: 0, Mode: 'fail' },
      ReschedulePolicy: { Attempts: 0, Unlimited: false },
      Tasks,
    };
    return api(guest, '/v1/jobs', { Job: { ID, Type, TaskGroups: [group] } });
  };
  /** Waits until the job has a single allocation with this status. */
  const allocOf = (job: string, ClientStatus: string): Promise<Alloc> =>
    eventually(WITHIN_MS, async () => {
      await guest.run('sleep 2');
      const allocs = await api<Alloc[]>(guest, `/v1/job/${job}/allocations`);
      expect(allocs).toMatchObject([{ ClientStatus }]);
      return allocs[0] as Alloc;
    });
  const show = (unit: string, property: string) => guest.run(`systemctl show --value -p ${property} ${unit}`);
  const taskPids = () => guest.run('find /sys/fs/cgroup/nomad.slice -name cgroup.procs | xargs cat | sort -n');
  const marksFile = async (job: string): Promise<string> => {
    const [{ ID }] = await api<[Alloc]>(guest, `/v1/job/${job}/allocations`);
    return `/var/lib/steppe-worker/alloc/${ID}/alloc/data/marks`;
  };
  /** Waits for this many marks of the job's tasks, and removes them. */
  const takeMarks = async (job: string, count: number): Promise<readonly string[]> => {
    const file = await eventually(WITHIN_MS, () => marksFile(job));
    const take = `sleep 1; [ $(wc -l <${file}) -ge ${count} ]; cat ${file}; : >${file}`;
    return (await eventually(WITHIN_MS, () => guest.run(take))).split('\n');
  };

  /** Reboots, checks that systemd has had to wait for nothing, and waits for the agents. @returns their last log */
  async function reboot(): Promise<string> {
    const since = await guest.run('date +%s');
    const printed = await guest.reboot();
    const journal = await guest.run(`journalctl -b -1 --since @${since} -o cat _PID=1`);
    expect(journal).toContain('Stopped steppe-tasks.service');
    expect(journal).not.toMatch(/timed out|steppe.*Failed with result/);
    expect(printed).toContain('Sending SIGTERM to remaining processes');
    expect(printed).not.toMatch(/Waiting for process|Sending SIGKILL to PID/);
    await guest.run('systemctl start steppe-worker');
    return guest.run(`journalctl -b -1 --since @${since} -o cat -u steppe-worker -u steppe-tasks`);
  }

  test.each(['exec', 'raw_exec'])('a task of %s is killed at its memory limit', async (driver) => {
    await register(`greedy-${driver}`, 'batch', task('main', driver, 'exec tail /dev/zero'));
    const { TaskStates } = await allocOf(`greedy-${driver}`, 'failed');
    expect(JSON.stringify(TaskStates)).toContain('OOM Killed');
  });

  test('the agents and the supervisor are protected from the OOM killer, and tasks are not', async () => {
    const sidecar = { Lifecycle: { Hook: 'prestart', Sidecar: true } };
    await register('web', 'service', task('main', 'exec', MARKING), task('proxy', 'raw_exec', MARKING, sidecar));
    await register('work', 'batch', task('main', 'raw_exec', MARKING));
    await register('deaf', 'service', task('main', 'exec', "trap '' USR1 TERM; sleep 9000", { KillTimeout: 2e9 }));
    await Promise.all([takeMarks('web', 2), takeMarks('work', 1), allocOf('deaf', 'running')]);
    const scores = (pids: string) => guest.run(`for p in ${pids}; do cat /proc/$p/oom_score_adj; done | sort -u`);
    expect(await scores(`$(systemctl show --value -p MainPID steppe steppe-worker) ${SUPERVISOR}`)).toBe('-900');
    expect(await scores((await taskPids()).replaceAll('\n', ' '))).toBe('0');
    const { ID } = await allocOf('web', 'running');
    expect(await guest.run(`steppe alloc exec -i=false -task main ${ID} cat /proc/self/oom_score_adj`)).toBe('0');
  });

  test('a download is not protected either', async () => {
    await guest.run('systemd-run --unit=silent --service-type=exec busybox nc -ll -p 8080 -e sleep 9000');
    const Artifacts = [{ GetterSource: 'http://127.0.0.1:8080/file' }];
    await register('download', 'batch', task('main', 'raw_exec', 'true', { Artifacts }));
    const score = `sleep 1; pid=$(ss -Htnp dport = :8080 | grep -oP 'pid=\\K\\d+'); cat /proc/$pid/oom_score_adj`;
    expect(await eventually(WITHIN_MS, () => guest.run(score))).toBe('0');
    await guest.run('curl -sf -X DELETE localhost:4646/v1/job/download');
    await allocOf('download', 'complete');
    await guest.run('systemctl stop silent');
  });

  test('an OOM kill of a child stops neither the agent nor tasks', async () => {
    const before = [await show('steppe-worker', 'MainPID'), await taskPids()];
    await guest.run(`echo 1000 >/proc/${SUPERVISOR}/oom_score_adj; echo f >/proc/sysrq-trigger`);
    await eventually(WITHIN_MS, () => guest.run('sleep 1; journalctl -u steppe-worker | grep -q "OOM killer"'));
    await eventually(WITHIN_MS, () => guest.run(`sleep 1; [ -n "${SUPERVISOR}" ]`));
    expect(await show('steppe-worker', 'ActiveState')).toBe('active');
    expect([await show('steppe-worker', 'MainPID'), await taskPids()]).toEqual(before);
  });

  test('systemctl stop leaves the units inactive; tasks keep running, and are not reported as left over', async () => {
    const before = await taskPids();
    await guest.run('systemctl stop steppe-worker steppe');
    for (const unit of ['steppe', 'steppe-worker']) expect(await show(unit, 'ActiveState')).toBe('inactive');
    expect(await guest.run('systemctl list-units --failed --no-legend "steppe*"')).toBe('');
    await guest.run('systemctl start steppe steppe-worker; systemctl restart steppe-worker');
    expect(await taskPids()).toBe(before);
    expect(await guest.run('journalctl -b -o cat _PID=1')).not.toMatch(/left-over|remains running/);
  });

  test('an agent that fails is reported and restarted', async () => {
    await guest.run(`cp /etc/steppe/worker.hcl /root; echo 'broken {' >>/etc/steppe/worker.hcl
      systemctl kill --kill-whom=main -s KILL steppe-worker`);
    const failed = 'sleep 1; journalctl -b -u steppe-worker | grep -q "Failed with result .exit-code"';
    await eventually(WITHIN_MS, () => guest.run(failed));
    await guest.run('cp /root/worker.hcl /etc/steppe');
    await eventually(WITHIN_MS, () => guest.run('sleep 1; systemctl is-active steppe-worker'));
  });

  test('a container starts', async () => {
    await guest.run(`systemctl enable --now docker
      tar -ch /bin/sh /bin/sleep $(ldd /bin/sh /bin/sleep | grep -o '/lib[^ ]*' | sort -u) | docker import - shell:1`);
    await register('box', 'service', task('main', 'docker', MARKING));
    expect(await takeMarks('box', 1)).toEqual(['main starts']);
  });

  test.each([
    ['runs', 'true'],
    ['has been stopped', 'systemctl stop steppe-worker'],
  ])('a reboot while the agent %s stops tasks in order, and starts them again', async (_, command) => {
    await guest.run(command);
    expect(await reboot()).toContain('Exit Code: 137');
    const web = await takeMarks('web', 4);
    expect(web.slice(0, 2)).toEqual(['main stops', 'proxy stops']);
    expect(web.slice(2).sort()).toEqual(['main starts', 'proxy starts']);
    for (const job of ['work', 'box']) expect(await takeMarks(job, 2)).toEqual(['main stops', 'main starts']);
    for (const job of ['web', 'work', 'deaf', 'box']) {
      expect((await allocOf(job, 'running')).TaskStates).toMatchObject({ main: { Restarts: 0 } });
    }
  });

  test('with drain_on_shutdown, a reboot drains the node first, and then stops what is left', async () => {
    const job = {
      ID: 'everywhere',
      Type: 'system',
      TaskGroups: [{ Name: 'g', Tasks: [task('main', 'exec', MARKING)] }],
    };
    await api(guest, '/v1/jobs', { Job: job });
    await takeMarks('everywhere', 1);
    await guest.run(`cat >>/etc/steppe/worker.hcl <<END
      leave_on_interrupt = true
      client { drain_on_shutdown { deadline = "1m" force = true ignore_system_jobs = true } }
END
      systemctl restart steppe-worker`);
    expect(await reboot()).toMatch(/node drained.*stopping all tasks/s);
    expect(await takeMarks('web', 2)).toEqual(['main stops', 'proxy stops']);
    await allocOf('web', 'complete');
    expect(await takeMarks('everywhere', 2)).toEqual(['main stops', 'main starts']);
  });
});
