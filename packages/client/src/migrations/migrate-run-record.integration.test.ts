import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { processId } from '@steppe/runtime/internal';
import { createTempDirectory, skipUnless } from '@steppe/testing';
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdirSync, openSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordsDirectory } from '../alloc-fs/records.js';
import { migrateRunRecord } from './migrate-run-record.js';
import { RunStateFile } from '../drivers/supervisor/run-state-file.js';

const testOnLinux = skipUnless(test, process.platform === 'linux', 'needs Linux');
const OWN_CGROUP = '/sys/fs/cgroup/memory/nomad/a1.web';

let directory = '';
let former = '';
let child: ChildProcess | undefined;
beforeEach(() => {
  directory = createTempDirectory();
  former = join(directory, 'a1/web/.steppe');
  mkdirSync(former, { recursive: true });
});
afterEach(() => {
  child?.kill('SIGKILL');
});

/** Starts a process that holds a file as shims hold the one for their exit status. */
function holding(file: string) {
  const descriptor = openSync(file, 'w');
  child = spawn('sleep', ['100'], { stdio: [...Array(6).fill('ignore'), descriptor] });
  closeSync(descriptor);
  return processId(child.pid ?? 0);
}

function imported(record: object): RunStateFile {
  writeFileSync(join(former, 'run.json'), JSON.stringify({ run: 'r1', ...record }));
  const taskDirectory = join(directory, 'a1/web');
  const stateFile = new RunStateFile(recordsDirectory(taskDirectory));
  migrateRunRecord({ taskFolder: taskDirectory }, stateFile);
  return stateFile;
}

testOnLinux('a shim is adopted if it holds the exit file of the task', () => {
  const shim = holding(join(former, 'exit'));
  const stateFile = imported({ ...shim, logs: { maxFiles: 3 }, cgroup: { version: 1, folders: [OWN_CGROUP] } });
  expect(stateFile.read()).toMatchObject({
    run: 'r1',
    ...shim,
    logs: { maxFiles: 3 },
    cgroup: { folders: [OWN_CGROUP] },
  });
  writeFileSync(`/proc/${shim.pid}/fd/6`, 'ended 3\n');
  expect(stateFile.exit()).toMatchObject({ exitCode: 3 });
  // Later changes in the task's directory do not count.
  expect(imported({ run: 'r2' }).read()?.run).toBe('r1');
});

testOnLinux('notes that the job has forged name no process, cgroup or log directory of others', () => {
  const bystander = holding(join(directory, 'other'));
  symlinkSync(join(directory, 'other'), join(former, 'exit'));
  const directories = [
    '/sys/fs/cgroup/memory',
    `${OWN_CGROUP}/..`,
    join(directory, 'a1.web'),
    '/sys/fs/cgroup/../../a1.web',
  ];
  const logs = { folder: '/etc', task: '../passwd' };
  const record = imported({
    ...bystander,
    supervisor: bystander,
    logs,
    cgroup: { version: 1, folders: directories },
  }).read();
  expect([record?.pid, record?.supervisor.pid]).not.toContain(bystander.pid);
  expect(record?.cgroup).toBeUndefined();
  expect(record?.logs).toMatchObject({ folder: join(directory, 'a1/alloc/logs'), task: 'web' });
});
