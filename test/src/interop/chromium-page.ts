import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { CHROMIUM } from './describe-with-program.js';

/** Chromium looks for updates and other services at every start. Tests contact nobody but this machine. */
const ALONE = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-quic',
  '--disable-sync',
  '--no-first-run',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*',
];

/** Loads a page in Chromium. @returns its content after its scripts have run. @param directory - empty, for its settings */
export async function chromiumPage(url: string, directory: string, flags: readonly string[] = []): Promise<string> {
  const all = ['--headless=new', '--no-sandbox', '--disable-gpu', `--user-data-dir=${directory}`, ...ALONE, ...flags];
  const { stdout } = await promisify(execFile)(CHROMIUM ?? '', [...all, '--dump-dom', url], { maxBuffer: 16_777_216 });
  return stdout;
}
