import { expect, test } from '@jest/globals';
import type { AllocHookContext, TaskStartContext, TaskHookContext } from '@steppe/client';
import type { Artifact } from '../download/artifact.js';
import { ArtifactsHook } from './artifacts-hook.js';

const artifacts = ['local/app', 'secrets/key', '/secrets/certificate'].map((destination) => ({
  source: 'https://example.com/file',
  destination,
}));
const task = {
  name: 'main',
  task: () => ({ artifacts }),
  note: () => undefined,
  interpolate: (text: string) => text,
  folders: () => ({ root: '/a/main', shared: '/a/alloc', local: '/a/main/local', secrets: '/a/main/secrets' }),
  folderNames: () => ({ shared: '/alloc', local: '/local', secrets: '/secrets' }),
} as unknown as TaskHookContext;

/** Attaches a new hook to the same record, as a restarted agent does. The result starts the task and lists its downloads. */
function attach(record: { value?: unknown }): () => Promise<string[]> {
  const downloaded: string[] = [];
  const run = async ({ destination }: Artifact) => void downloaded.push(destination);
  const attached = new ArtifactsHook({ downloads: { run } }).attach({
    current: () => ({ group: { tasks: [{ artifacts }] } }),
    recall: () => record.value,
    remember: async (value: unknown) => void (record.value = value),
  } as unknown as AllocHookContext);
  return async () => {
    const hook = attached?.forTask?.(task);
    await hook?.prepare?.({ signal: new AbortController().signal } as TaskStartContext);
    await hook?.started?.();
    return downloaded.splice(0);
  };
}

test('a restart of the task downloads nothing again', async () => {
  const start = attach({});
  expect(await start()).toHaveLength(3);
  expect(await start()).toEqual([]);
});

test('a new agent downloads the artifacts in secrets again, because a reboot empties that directory', async () => {
  const record = {};
  await attach(record)();
  expect(await attach(record)()).toEqual(['secrets/key', '/secrets/certificate']);
});
