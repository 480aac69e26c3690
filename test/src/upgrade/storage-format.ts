import { jobSpec } from '@steppe/testing';
import type { ApiClient } from '../kit/api-client.js';

/** With its namespace, it exceeds the 1 KiB of a key in format 1. */
export const LONG_ID = 'long-'.padEnd(1_024, 'x');

/** The template of that job. On etcd it needs a blob. Its lines differ, so that chunks in the wrong order show. */
export const templateFor = (engine: string): string =>
  Array.from({ length: engine === 'lmdb' ? 1 : 160 }, (_, line) => `${line}\n`.padStart(10_000, '.')).join('');

/** Registers a version of the job that needs storage format 2. It runs nothing. */
export async function registerLongJob(api: ApiClient, template: string): Promise<void> {
  const Templates = [{ DestPath: 'local/large', EmbeddedTmpl: template }];
  await api.put('/v1/jobs', { Job: jobSpec(LONG_ID, { group: { Count: 0 }, task: { Templates } }) });
}

export async function fetchTemplate(api: ApiClient): Promise<string | undefined> {
  const { TaskGroups } = await api.json<{ TaskGroups: { Tasks: { Templates: { EmbeddedTmpl: string }[] }[] }[] }>(
    `/v1/job/${LONG_ID}`,
  );
  return TaskGroups[0]?.Tasks[0]?.Templates[0]?.EmbeddedTmpl;
}
