import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { stop as stopEsbuild } from 'esbuild';
import { createTempDirectory, ownLoopbackHost, Program } from '@steppe/testing';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleProgram } from './bundle-your-program.js';

let directory = '';
afterAll(() => stopEsbuild());

beforeAll(async () => {
  directory = createTempDirectory();
  await bundleProgram(fileURLToPath(new URL('./your-own-program.ts', import.meta.url)), directory);
});

interface Allocation {
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }>>;
}

test('your own program, bundled: has your modules, runs tasks, reloads, and ends on a signal', async () => {
  const host = ownLoopbackHost();
  const program = new Program(join(directory, 'main.mjs'), ['-dev', `-bind=${host}`]);
  await program.waitFor('==> Steppe agent started!');
  const url = `http://${host}:4646/v1`;
  expect(await (await fetch(`${url}/acme/greeting`)).text()).toBe('{"Greeting":"Hello, world!"}');

  // The file is parsed in a thread, and the tasks run under the supervisor.
  const source = `job "echoes" {
    type = "batch"
    reschedule { attempts = 0 }
    group "allowed" {
      task "main" {
        driver = "raw_exec"
        config { command = "/bin/echo" }
      }
    }
    group "refused" {
      restart { attempts = 0 }
      task "main" {
        driver = "raw_exec"
        config { command = "/bin/sh" }
      }
    }
  }`;
  const parsed = await fetch(`${url}/jobs/parse`, { method: 'POST', body: JSON.stringify({ JobHCL: source }) });
  const Job: unknown = await parsed.json();
  expect(parsed.status).toBe(200);
  await fetch(`${url}/jobs`, { method: 'PUT', body: JSON.stringify({ Job }) });
  const isOver = ({ ClientStatus }: Allocation): boolean => ['complete', 'failed'].includes(ClientStatus);
  let allocations: readonly Allocation[] = [];
  for (let index = '0'; !(allocations.length === 2 && allocations.every(isOver)); ) {
    const reply = await fetch(`${url}/allocations?index=${index}&wait=5s`);
    allocations = (await reply.json()) as Allocation[];
    index = reply.headers.get('X-Nomad-Index') ?? '';
  }
  const messages = allocations.flatMap(({ TaskStates }) =>
    TaskStates['main']?.Events.map(({ DisplayMessage }) => DisplayMessage),
  );
  expect(messages).toEqual(expect.arrayContaining(['Exit Code: 0', 'raw_exec may only run /bin/echo']));
  expect(program.stdout).toContain('client: starting program: command=/bin/echo');

  program.kill('SIGHUP');
  await program.waitFor('configuration reloaded');
  program.kill('SIGTERM');
  expect(await program.exit).toBe(1);
});
