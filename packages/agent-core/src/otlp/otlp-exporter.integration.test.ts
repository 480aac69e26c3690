import { expect, jest, test } from '@jest/globals';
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

test('with use_proxy, requests follow the proxy variables, and without it they are direct', async () => {
  const seen: string[] = [];
  const start = (name: string) =>
    MockServer.start((request, response) => {
      seen.push(name);
      request.resume().on('end', () => response.end());
    });
  const [receiver, proxy] = [await start('receiver'), await start('proxy')];
  const variables = { http_proxy: proxy.url };
  const replaced = jest.replaceProperty(process, 'env', variables);
  try {
    for (const otlp of [{}, { useProxy: true }]) {
      const settings = otlpSettings({ otlp: { endpoint: receiver.url, ...otlp } });
      const deps = { clock: new SimClock(), logger: new RecordingLogger(), metrics: noMetrics };
      await new OtlpExporter(settings, deps).export('tasks', RECORDS, new AbortController().signal);
    }
  } finally {
    replaced.restore();
  }
  expect(seen).toEqual(['receiver', 'proxy']);
});
