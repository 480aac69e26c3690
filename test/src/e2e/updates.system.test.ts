import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';

const directory = createTempDirectory();
let agent: BuiltAgent;
beforeAll(async () => {
  agent = await startBuiltAgent();
});
afterAll(() => agent.stop());

/** Runs a command against the agent; the flags follow the words of the command. */
const run = (words: string, ...args: readonly string[]) =>
  finished(steppe(...words.split(' '), `-address=${agent.url}`, ...args));

/** Writes a job whose task is a shell script. @param blocks - of the job @returns the path of the file */
function jobFile(name: string, script: string, blocks: string): string {
  const path = join(directory, `${name}.hcl`);
  writeFileSync(
    path,
    `
job "${name}" {
  ${blocks}
  group "app" {
    restart {
      attempts = 0
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", ${JSON.stringify(script)}]
      }
      resources {
        cpu    = 10
        memory = 16
      }
    }
  }
}`,
  );
  return path;
}

test('a service is updated with a canary, and gets its last stable version back when an update fails', async () => {
  const update = `update {
    canary           = 1
    auto_promote     = true
    auto_revert      = true
    health_check     = "task_states"
    min_healthy_time = "200ms"
  }`;
  const first = await run('job run', jobFile('web', 'sleep 1000', update));
  expect(first.text).toMatch(/\nDescription = Deployment completed successfully\n/);
  expect(first.code).toBe(0);

  const second = await run('job run', jobFile('web', 'sleep 2000', update));
  expect(second.text).toMatch(/\nTask Group +Auto Revert +Promoted [^]*\napp +true +true +1 +1 +1 +1 +0 /);
  expect(second.code).toBe(0);

  const failing = await run('job run', jobFile('web', 'exit 1', update));
  expect(failing.text).toMatch(/\nDescription = Failed due to unhealthy allocations - rolling back to job version 1\n/);
  expect(failing.code).toBe(1);
  const { text } = await run('job history', 'web');
  expect(text.match(/(?<=Stable +=.)\w+/g)).toEqual(['true', 'false', 'true', 'true']);
  expect((await run('job stop', '-purge', 'web')).code).toBe(0);
});

test('a periodic job is launched on request', async () => {
  const file = jobFile('nightly', 'true', 'type = "batch"\n  periodic {\n    crons = ["0 0 1 1 *"]\n  }');
  expect((await run('job run', file)).text).toMatch(/^Job registration successful\nApproximate next launch time: /);
  expect((await run('job periodic force', 'nightly')).code).toBe(0);
  await eventually(async () => {
    expect((await run('job status', 'nightly')).text).toMatch(/\nnightly\/periodic-\d+ +dead\n$/);
  });
});

test('a dispatched job gets its metadata, and -wait tells whether it has succeeded', async () => {
  const file = jobFile(
    'render',
    'exit $NOMAD_META_code',
    'type = "batch"\n  parameterized {\n    meta_required = ["code"]\n  }',
  );
  expect(await run('job run', file)).toEqual({ code: 0, text: 'Job registration successful\n' });
  expect((await run('job dispatch', '-wait', '-meta=code=0', 'render')).code).toBe(0);
  expect((await run('job dispatch', '-wait', '-meta=code=3', 'render')).code).toBe(2);
});
