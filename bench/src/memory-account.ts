// Attributes the resident memory of a Node.js process on Linux to its causes.
import { eventually } from '@steppe/testing';
import { readdirSync, readFileSync } from 'node:fs';
import type { HeapSpaceInfo } from 'node:v8';

/** To be preloaded from a `.cjs` file. It costs nothing until its signal arrives. */
export const MEMORY_PROBE = `
process.once('SIGWINCH', () => {
  const v8 = require('node:v8');
  const report = { spaces: v8.getHeapSpaceStatistics(), sourceBytes: 0, builtIns: [] };
  const code = v8.getHeapCodeStatistics();
  report.codeBytes = code.code_and_metadata_size + code.bytecode_and_metadata_size;
  const session = new (require('node:inspector').Session)();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params: { url, length } }) => {
    if (!url.startsWith('node:')) report.sourceBytes += length;
    else if (!/^node:(internal|_)/.test(url)) report.builtIns.push(url);
  });
  session.post('Debugger.enable');
  require('node:fs').writeFileSync(__filename + '.' + process.pid, JSON.stringify(report));
});`;

interface ProbeReport {
  readonly spaces: readonly HeapSpaceInfo[];
  readonly sourceBytes: number;
  readonly codeBytes: number;
  readonly builtIns: readonly string[];
}

/** The probe changes the memory of its process, so each can be asked only once. */
export function askProbe(probe: string, pid: number): Promise<ProbeReport> {
  process.kill(pid, 'SIGWINCH');
  return eventually(() => JSON.parse(readFileSync(`${probe}.${pid}`, 'utf8')) as ProbeReport);
}

/** Resident bytes of the mappings whose path matches; anonymous ones have none. */
export function readResidentBytes(pid: number, path = /^/): number {
  let sum = 0;
  let isCounted = false;
  for (const line of readFileSync(`/proc/${pid}/smaps`, 'utf8').split('\n')) {
    const [first = '', ...fields] = line.split(/ +/);
    if (!first.endsWith(':')) isCounted = path.test(fields.slice(4).join(' '));
    else if (first === 'Rss:' && isCounted) sum += Number(fields[0]) * 1_024;
  }
  return sum;
}

export const formatMib = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

/** The total, and then parts that add up to it. */
export async function takeAccount(probe: string, pid: number): Promise<Readonly<Record<string, string>>> {
  const total = readResidentBytes(pid);
  const files = readResidentBytes(pid, /^\//);
  const program = readResidentBytes(pid, /\/(node|libnode\.so[.\d]*)$/);
  const allocated = readResidentBytes(pid, /^\[heap\]$/);
  const threads = readdirSync(`/proc/${pid}/task`).length;
  const { spaces, sourceBytes, codeBytes } = await askProbe(probe, pid);
  const sizeOf = (prefix: string): number =>
    spaces
      .filter((each) => each.space_name.startsWith(prefix))
      .reduce((sum, each) => sum + each.physical_space_size, 0);
  return {
    'resident after three minutes': formatMib(total),
    'pages of the Node.js executable': formatMib(program),
    'pages of native libraries': formatMib(files - program),
    'source text': formatMib(sourceBytes),
    'bytecode and machine code': formatMib(codeBytes),
    'rest of the old generation': formatMib(sizeOf('') - sizeOf('new_') - sourceBytes - codeBytes),
    'young generation': formatMib(sizeOf('new_')),
    'native heap of the main thread': formatMib(allocated),
    'the rest: stacks, native heaps of other threads, buffers': formatMib(total - files - allocated - sizeOf('')),
    'number of threads': `${threads}`,
  };
}
