import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually, Program, skipUnless } from '@steppe/testing';
import { readdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, getPriority } from 'node:os';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const isAffected = process.platform === 'linux' && process.version.startsWith('v20.') && availableParallelism() < 4;

skipUnless(
  test,
  isAffected && getPriority() <= 13,
  'needs Node.js 20 on Linux with at most three cores',
)("with a large heap, V8's four helpers give way to the main thread, and garbage is still collected", async () => {
  const file = join(createTempDirectory(), 'large.mjs');
  writeFileSync(
    file,
    `import { configureHeap } from ${JSON.stringify(join(root, 'apps/server/dist/agent-heap.js'))};
      configureHeap();
      globalThis.rows = Array.from({ length: 160 }, () => new Array(131072).fill(0));
      const registry = new FinalizationRegistry(() => console.log('collected'));
      process.on('SIGUSR2', () => {
        registry.register(rows[0], '');
        setInterval(() => rows.push(rows.shift().slice()), 1);
      });
      setInterval(() => {}, 1000);`,
  );
  const program = new Program(file, []);
  try {
    const lowered = (): readonly number[] =>
      readdirSync(`/proc/${program.pid}/task`)
        .map(Number)
        .filter((id) => getPriority(id) > getPriority());
    await eventually(() => expect(lowered()).toHaveLength(4));
    expect(lowered()).not.toContain(program.pid);
    program.kill('SIGUSR2');
    await eventually(() => expect(program.stdout).toContain('collected'));
  } finally {
    program.kill('SIGKILL');
    await program.exit;
  }
});
