// @needs real-time
import { afterAll, beforeAll, describe } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { testFirstDay } from './first-day.js';
import { IngressCluster, whyNoIngress } from './ingress-cluster.js';

const cluster = new IngressCluster();
const reason = whyNoIngress();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the ingress of a small cluster', () => {
  beforeAll(async () => {
    await cluster.start();
    await Promise.all([cluster.joinClient('client-1'), cluster.startPebble()]);
  });
  afterAll(() => cluster.hosts.remove());

  testFirstDay(cluster);
});
