import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { otlpSettings } from '@steppe/config/internal';
import { noMetrics } from '@steppe/runtime';
import { MockServer, RecordingLogger, SimClock } from '@steppe/testing';
import { OtlpExporter } from './otlp-exporter.js';

const RECORDS = [{ resource: {}, records: [{ observedNs: 1n, body: 'line', attributes: {} }] }];

async function exporterFor(status: number) {
  const { url } = await MockServer.start((request, response) => {
    request.resume().on('end', () => response.writeHead(status).end());
  });
  const logger = new RecordingLogger();
  const settings = otlpSettings({ otlp: { endpoint: url } });
  const exporter = new OtlpExporter(settings, { clock: new SimClock(), logger, metrics: noMetrics });
  const send = async (source: 'tasks' | 'agent', times: number): Promise<readonly string[]> => {
    const outcomes: string[] = [];
    while (outcomes.length < times) {
      const sent = exporter.export(source, RECORDS, new AbortController().signal);
      outcomes.push(
        await sent.then(
          () => 'dropped',
          () => 'kept',
        ),
      );
    }
    return outcomes;
  };
  return { send, logger };
}

test.each([401, 403, 404, 500])('records are kept for as long as the receiver answers %i', async (status) => {
  const { send } = await exporterFor(status);
  expect(new Set(await send('tasks', 12))).toEqual(new Set(['kept']));
});

test("the losses of the agent's records do not crowd those of tasks out of the log", async () => {
  const { send, logger } = await exporterFor(400);
  await send('agent', 10);
  await send('tasks', 1);
  expect(logger.lines.at(-1)).toMatchObject({ level: 'error', fields: { source: 'tasks', records: 1 } });
});

describe('with a proxy in the environment', () => {
  afterEach(() => void jest.restoreAllMocks());

  /** @returns the hosts that the proxy was asked for */
  async function send(otlp: object, proxyUrl?: string): Promise<readonly string[]> {
    const hosts: string[] = [];
    const proxy = await MockServer.start((request, response) => {
      hosts.push(request.headers.host ?? '');
      request.resume().on('end', () => response.end());
    });
    const receiver = await MockServer.start(
      (request, response) => void request.resume().on('end', () => response.end()),
    );
    jest.replaceProperty(process, 'env', { http_proxy: proxyUrl ?? proxy.url });
    const settings = otlpSettings({ otlp: { endpoint: receiver.url, ...otlp } });
    const deps = { clock: new SimClock(), logger: new RecordingLogger(), metrics: noMetrics };
    await new OtlpExporter(settings, deps).export('tasks', RECORDS, new AbortController().signal);
    return hosts;
  }

  // Connections to this address stay on the machine, but it does not count as loopback.
  const endpoint = 'http://0.0.0.0:1';

  test('requests follow it only with use_proxy, and never to loopback', async () => {
    expect(await send({ endpoint, useProxy: true })).toEqual(['0.0.0.0:1']);
    await expect(send({ endpoint })).rejects.toThrow('ECONNREFUSED');
    expect(await send({ useProxy: true })).toEqual([]);
  });

  test('another kind of proxy is refused by the name of its variable', async () => {
    await expect(send({ endpoint, useProxy: true }, 'socks5://me:secret@proxy')).rejects.toThrow(
      /^HTTP_PROXY is not a proxy address .* must be http or https$/,
    );
  });
});
