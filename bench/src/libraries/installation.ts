import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const HELPERS = `
  import assert from 'node:assert';
  import { Writable } from 'node:stream';
  import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
  import { promisify } from 'node:util';
  const times = (length, make) => { const all = []; for (let i = 0; i < length; i++) all.push(make(i)); return all; };`;
const CPU_US = 'const cpuUs = () => { const { user, system } = process.cpuUsage(); return user + system; };';
/** The first measurement warms up the compiler. */
const MEASURE = `
  async function measure() {
    const [before, end] = [cpuUs(), performance.now() + 700];
    let count = 0;
    while (performance.now() < end) count += await round();
    return (cpuUs() - before) / count;
  }
  setInterval(() => {}, 60_000);
  await measure();
  console.log(await measure());
  process.exit();`;

/** A project in which one library is installed. Each measurement starts a new process. */
export class Installation {
  readonly directory: string;
  /** Of all files of the library and its dependencies. */
  readonly bytes: number;

  constructor(directory: string, packages: readonly string[]) {
    this.directory = directory;
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'package.json'), '{}');
    this.#run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', ...packages);
    this.bytes = readdirSync(join(directory, 'node_modules'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
  }

  measureImportMs(specifier: string, type: 'mjs' | 'cjs'): number {
    const load = `${type === 'mjs' ? 'await import' : 'require'}('${specifier}')`;
    return this.#evaluate(type, `const before = cpuUs(); ${load}; console.log((cpuUs() - before) / 1000);`);
  }

  measureOperationUs(specifier: string, body: string, size: number): number {
    const head = `${HELPERS} import * as library from '${specifier}'; const size = ${size};`;
    return this.#evaluate('mjs', `${head}\n${body}\n${MEASURE}`);
  }

  #evaluate(type: string, program: string): number {
    writeFileSync(join(this.directory, `main.${type}`), CPU_US + program);
    return Number(this.#run(process.execPath, `main.${type}`));
  }

  #run(command: string, ...args: readonly string[]): string {
    return execFileSync(command, args, { cwd: this.directory, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  }
}
