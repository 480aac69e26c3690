import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestHosts } from '../docs/test-hosts.js';

/** Lets the hosts' copy of the watcher wait less than half as long, which saves minutes. */
export function hastenWatcher(hosts: TestHosts): void {
  const file = join(hosts.shared, 'server/doctor-watch.mjs');
  const code = readFileSync(file, 'utf8');
  // The bundler may inline `POLL_MS` and `HOLD_MS`, so they are found by their values, except in other constants.
  const poll = /(?<=POLL_MS=)2e4|(?<!_MS=)\b2e4\b|\b2e4(?=\/)/g;
  const hold = /\b75e3\b/g;
  if (code.search(poll) < 0 || code.search(hold) < 0)
    throw new Error('the watcher has other times than this test expects');
  writeFileSync(file, code.replaceAll(poll, '6e3').replaceAll(hold, '3e4'));
}
