import { expect, test } from '@jest/globals';
import { ingressJob } from './ingress-job.js';

const SETTINGS = { namespaces: ['shop'], driver: 'exec', source: 'traefik', email: '', server: '', ca: '' };
const controller = { source: 'upload::x', module: 'main.mjs', isIssuer: true };

function tasksWith(memory: number, requestLog: boolean) {
  const placement = { nodeId: 'n', volume: 'v', memory, autoRevert: true, hasCanary: false };
  return ingressJob({ ...SETTINGS, controller, requestLog }, placement).Job.TaskGroups?.[0]?.Tasks ?? [];
}

test.each([
  [128, '32', 8],
  [192, '64', 16],
  [1_536, '1024', 256],
])('a proxy with %d MiB holds back %s requests, and its controller knows', (memory, queue, buffer) => {
  expect(tasksWith(memory, true).slice(0, 2)).toMatchObject([
    {
      Env: { OTEL_BLRP_MAX_QUEUE_SIZE: queue, OTEL_BLRP_MAX_EXPORT_BATCH_SIZE: queue },
      Config: { args: expect.arrayContaining([`--accessLog.bufferingSize=${buffer}`]) },
    },
    { Env: { REQUEST_LOG_QUEUE: queue } },
  ]);
});

test('an ingress without the log has none of its settings', () => {
  expect(JSON.stringify(tasksWith(192, false))).not.toMatch(/OTEL_|REQUEST_LOG|accessLog/);
});
