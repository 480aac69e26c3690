import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** It never retries, and always has requests open. `target` is a URL, or a service and a path. */
const LOAD = `
  import { existsSync, writeFileSync } from 'node:fs';
  import { setTimeout as pause } from 'node:timers/promises';
  const [directory, target, server] = process.argv.slice(2);
  const [, service, path] = /^([\\w-]+)(\\/.*)$/.exec(target) ?? [];
  const headers = { 'X-Nomad-Token': process.env.TOKEN };
  // Acts as a proxy that polls for healthy instances, and keeps the last ones during an election.
  const discover = async () => service === undefined ? [target] :
    (await (await fetch(server + '/v1/service/' + service + '?healthy=true', { headers })).json()).map(({ Address, Port }) => 'http://' + Address + ':' + Port + path);
  const outcomes = new Map();
  let urls = await discover();
  let turn = 0;
  const request = async () => {
    const response = await fetch(urls[(turn += 1) % urls.length]);
    const text = await response.text();
    return response.ok ? (process.env.ONLY_STATUS ? pause(100, 'ok') : text) : pause(50, response.status + ' ' + text);
  };
  const repeat = async (step) => {
    do await step(); while (!existsSync(directory + '/stop'));
  };
  const count = (outcome) => outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  const send = async () => count(await request().catch((error) => pause(50, String(error.cause ?? error))));
  await send();
  writeFileSync(directory + '/started', '');
  await Promise.all([repeat(async () => (urls = await pause(500).then(discover).catch(() => urls))), ...[1, 2, 3, 4].map(() => repeat(send))]);
  console.log(JSON.stringify([...outcomes]));`;

/**
 * Sends constant requests during some work.
 * @param send - runs a command line on a host, after it has added the target
 * @returns how often each answer and error has come
 */
export async function countAnswersDuring(
  work: () => Promise<void>,
  send: (program: string) => Promise<string>,
): Promise<ReadonlyMap<string, number>> {
  const directory = writeFiles(createTempDirectory(), { 'load.mjs': LOAD });
  const load = send(`node ${directory}/load.mjs ${directory}`);
  try {
    await Promise.race([load, eventually(() => assert.ok(existsSync(join(directory, 'started'))))]);
    await work();
  } finally {
    writeFiles(directory, { stop: '' });
  }
  return new Map(JSON.parse(await load) as [string, number][]);
}
