// Measures what the rules of private ports cost a node, in network namespaces of their own.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export function run(): Promise<string> {
  const program = fileURLToPath(new URL('private-ports.main.js', import.meta.url));
  return Promise.resolve(execFileSync('unshare', ['--net', process.execPath, program], { encoding: 'utf8' }));
}
