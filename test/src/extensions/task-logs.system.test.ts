import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { TaskLogLine } from '@steppe/extension';
import { eventually, jobSpec, ownLoopbackHost, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { describeEngines, relay } from '../e2e/containers-engines.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { runBatchTask, shell, startSingleNode } from '../kit/single-node.js';

const SCRIPT = 'echo first; echo oops >&2; printf last';
const MODULE = `console.log('first'); console.error('oops'); process.stdout.write('last');`;

/** A sink that appends to a file, because an agent may be in the network namespace of its engine. */
class FileSink {
  readonly config: string;
  readonly #file: string;

  constructor(cluster: Cluster) {
    this.#file = cluster.write('lines.json', '');
    const source = `
      import { TaskLogSink } from '@steppe/extension';
      import { ContainerModule } from 'inversify';
      import { appendFileSync } from 'node:fs';
      const write = (lines) => appendFileSync('${this.#file}', lines.map((line) => JSON.stringify(line) + ',').join(''));
      export default () => new ContainerModule(({ bind }) => void bind(TaskLogSink).toConstantValue({ name: 'file', write }));`;
    this.config = `extension "file" { module = "${cluster.write('sink.mjs', source)}" }`;
  }

  get lines(): readonly TaskLogLine[] {
    return JSON.parse(`[${readFileSync(this.#file, 'utf8').slice(0, -1)}]`) as TaskLogLine[];
  }

  /** Runs a task, collects its allocation at once, and waits for its output. */
  async expectOutput(agent: BuiltAgent, driver: string, config: object, task: object = {}): Promise<void> {
    const { id, status, events } = await runBatchTask(agent, driver, config, task);
    expect([status, events]).toEqual(['complete', expect.any(String)]);
    await agent.put(`/v1/client/allocation/${id}/gc`);
    await eventually(() => {
      const texts = (name: string): readonly string[] =>
        this.lines.filter(({ allocId, stream }) => allocId === id && stream === name).map(({ text }) => text);
      expect([texts('stdout'), texts('stderr')]).toEqual([['first', 'last'], ['oops']]);
    });
  }
}

describe('a server with the client role', () => {
  const cluster = new Cluster();
  const sink = new FileSink(cluster);
  const agent = cluster.add();
  beforeAll(() =>
    startSingleNode(
      agent,
      `${sink.config}
      client { options { "driver.denylist" = "docker,podman" } }
      plugin "raw_exec" { config { enabled = true } }`,
    ),
  );
  afterAll(() => cluster.stop('SIGTERM'));

  test('delivers the output of raw_exec', () => sink.expectOutput(agent, 'raw_exec', shell(SCRIPT)));

  const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
  skipUnless(
    test,
    isRoot,
    'needs root',
  )('delivers the output of exec', () => sink.expectOutput(agent, 'exec', shell(SCRIPT)));

  test.each(['process', 'thread'])('delivers the output of a module in a %s', (isolation) => {
    const Templates = [{ DestPath: 'local/main.mjs', EmbeddedTmpl: MODULE }];
    return sink.expectOutput(agent, 'node', { module: 'local/main.mjs', isolation }, { Templates });
  });
});

test('a development agent delivers what its tasks write when it stops them', async () => {
  const cluster = new Cluster();
  const sink = new FileSink(cluster);
  const agent = await cluster.add({ isDev: true, config: sink.config }).start();
  try {
    const Config = shell('trap "printf goodbye; exit" INT TERM; echo hello; while :; do sleep 0.1; done');
    await eventually(() => agent.put('/v1/jobs', { Job: jobSpec('web', { task: { Config } }) }));
    await eventually(() => expect(sink.lines).toHaveLength(1));
  } finally {
    await cluster.stop();
  }
  expect(sink.lines.map(({ text }) => text)).toEqual(['hello', 'goodbye']);
});

await describeEngines('a task log sink', [{ kind: 'podman' }, { kind: 'docker' }], (engine, kind) => {
  const cluster = new Cluster();
  afterAll(async () => {
    await cluster.stop();
    await engine.stop();
  });

  test('gets the output of a container', async () => {
    const { endpoint, enter, image, socket } = engine;
    const sink = new FileSink(cluster);
    const address = { host: ownLoopbackHost(), port: 4_646 };
    cluster.onStop((await relay(engine, address, address)).close);
    const agent = cluster.add({ host: address.host, runner: [...enter, process.execPath] });
    await startSingleNode(
      agent,
      `${sink.config}
      plugin "docker" { config { shared_images = ["*"] endpoint = "${endpoint}" gc { image = false } } }
      plugin "podman" { config { shared_images = ["*"] socket_path = "${socket}" } }`,
    );
    await sink.expectOutput(agent, kind, shell(SCRIPT, { image, command: 'sh', network_mode: 'none' }));
  });
});
