import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, ownLoopbackHost } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BASE_IMAGE, startPodman } from './podman.js';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
const IMAGE = 'local/steppe:1';
const engine = startPodman();

if (typeof engine === 'string') {
  test.skip(`the container image (skipped: no container engine: ${engine})`, () => undefined);
} else {
  describe('the container image', () => {
    const directory = createTempDirectory();
    beforeAll(() => {
      const file = `--file=${repository}packaging/container/Containerfile`;
      const base = `--build-arg=BASE=${BASE_IMAGE}`;
      engine.run('build', '--quiet', '--pull=never', '--format=docker', base, `--tag=${IMAGE}`, file, repository);
    });
    afterAll(() => {
      engine.remove();
    });

    /** Starts an agent with addresses of its own in the network of this machine, and waits until it is healthy. */
    const start = async (name: string, options: readonly string[], settings: string) => {
      const host = ownLoopbackHost();
      const address = `http://${host}:4646`;
      const file = join(directory, `${name}.hcl`);
      const advertise = `advertise { http = "${host}" rpc = "${host}" serf = "${host}" }`;
      writeFileSync(file, `name = "${name}"\nbind_addr = "${host}"\n${advertise}\n${settings}\n`);
      const own = ['--network=host', `--env=NOMAD_ADDR=${address}`, `--volume=${file}:/etc/steppe/agent.hcl:ro`];
      engine.run('run', '--detach', `--name=${name}`, ...own, ...options, IMAGE, '-config=/etc/steppe');
      await eventually(async () => expect((await fetch(`${address}/v1/agent/health`)).status).toBe(200));
      return { host, address };
    };

    /** Stops an agent as `docker stop` does. @returns its exit code: 137 if it had to be killed after 10 seconds */
    const stop = (name: string): string => {
      engine.run('stop', name);
      return engine.run('inspect', '--format={{.State.ExitCode}}', name).trim();
    };

    test('runs a server as an ordinary user, and a client; the server keeps its state', async () => {
      const volume = ['--volume=state:/var/lib/steppe'];
      const settings = 'server {\n  enabled = true\n  bootstrap_expect = 1\n}';
      const { host } = await start('first', volume, settings);
      engine.run('healthcheck', 'run', 'first');
      expect(engine.run('exec', 'first', 'id', '-u')).toBe('1000\n');

      await start('worker', ['--user=0'], `client {\n  enabled = true\n  servers = ["${host}"]\n}`);
      await eventually(async () =>
        expect(engine.run('exec', 'first', 'steppe', 'node', 'status')).toMatch(/ worker .* eligible /),
      );
      // An agent that has been told to stop ends with 1, as Nomad does.
      expect([stop('worker'), stop('first')]).toEqual(['1', '1']);

      await start('second', volume, settings);
      expect(engine.run('exec', 'second', 'steppe', 'node', 'status')).toContain(' worker ');
      expect(stop('second')).toBe('1');
    });
  });
}
