import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestHosts } from '../docs/test-hosts.js';

/** Lets the hosts' copy of the watcher wait less than half as long, which saves minutes. */
export function hastenWatcher(hosts: TestHosts): void {
  const file = join(hosts.shared, 'server/doctor-watch.mjs');
  const code = readFileSync(file, 'utf8');
  const times = /POLL_MS=[\w*]+,\s*HOLD_MS=[\w*]+/;
  if (!times.test(code)) throw new Error('the watcher has other times than this test expects');
  writeFileSync(file, code.replace(times, 'POLL_MS=6e3,HOLD_MS=3e4'));
}
