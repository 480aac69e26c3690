// Jest loads ES modules only if Node.js was started with a flag, which neither editors nor `pnpm jest` pass.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import inspector from 'node:inspector';
import { parse } from 'node:path';
import vm from 'node:vm';

const VM_MODULES_FLAGS = ['--experimental-vm-modules', '--disable-warning=ExperimentalWarning'];
/** A larger young generation makes the many short-lived objects of tests cheaper to collect. */
export const TIER_FLAGS = [...VM_MODULES_FLAGS, '--max-semi-space-size=32'];

/** If this process is Jest and lacks the flag, runs the same command with it and exits with its code. */
export async function ensureVmModules() {
  // Other tools, such as knip, read Jest's configuration too.
  if (vm.SourceTextModule !== undefined || parse(process.argv[1] ?? '').name !== 'jest') return;
  // The new process takes over the debugger's port.
  inspector.close();
  const jest = spawn(process.execPath, [...VM_MODULES_FLAGS, ...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => jest.kill(signal));
  const [code] = await once(jest, 'exit');
  process.exit(code ?? 1);
}
