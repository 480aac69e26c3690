import { beforeEach, expect, test } from '@jest/globals';
import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import { JOB_WIRE } from '@steppe/domain';
import { createTempDirectory, jobSpec } from '@steppe/testing';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DispatchPayloadHook } from './dispatch-payload-hook.js';

let root: string;
beforeEach(() => {
  root = createTempDirectory();
  mkdirSync(join(root, 'main/local'), { recursive: true });
});

/** Prepares the start of a task. @returns whether there was something to do */
async function prepare(File: string | undefined, Payload: string | undefined): Promise<boolean> {
  const DispatchPayload = File === undefined ? undefined : { File };
  const job = JOB_WIRE.decode(jobSpec('web', { job: { Payload }, task: { DispatchPayload } }), 'Job');
  const [group] = job.taskGroups;
  const [task] = group?.tasks ?? [];
  const directories = {
    root: join(root, 'main'),
    local: join(root, 'main/local'),
    secrets: join(root, 'main/secrets'),
    shared: join(root, 'alloc'),
  };
  const allocation = { current: () => ({ job, group }) } as unknown as AllocHookContext;
  const context = {
    task: () => task,
    folders: () => directories,
    folderNames: () => directories,
  } as unknown as TaskHookContext;
  const hook = new DispatchPayloadHook().attach(allocation)?.forTask?.(context);
  await hook?.prepare?.({ env: {}, signal: new AbortController().signal });
  return hook !== undefined;
}

test('writes the payload to the file that the task names', async () => {
  const payload = Buffer.from([0, 255, 10]);
  expect(await prepare('in/put.bin', payload.toString('base64'))).toBe(true);
  expect(readFileSync(join(root, 'main/local/in/put.bin'))).toEqual(payload);
});

test('does nothing without a payload or a file', async () => {
  expect([await prepare('x', undefined), await prepare(undefined, 'eA=='), await prepare('', 'eA==')]).toEqual([
    false,
    false,
    false,
  ]);
});

test.each([
  ['../../../x', 'destination escapes allocation directory'],
  ['.', 'invalid destination path: '],
])('fails for the file %s', async (file, problem) => {
  await expect(prepare(file, 'eA==')).rejects.toThrow(problem);
});
