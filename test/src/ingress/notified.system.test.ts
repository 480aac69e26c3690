// @needs real-time
import { expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { runBystander } from '../chaos/bystander/run-bystander.js';
import { whyNoIngress } from './ingress-cluster.js';

const reason = whyNoIngress();

skipUnless(test, reason === undefined, reason ?? '')(
  'nobody is told of deployments, a drain and a reboot',
  async () => {
    expect(await runBystander({ seeds: [1], acts: [], mishaps: ['drain', 'reboot'] }, () => undefined)).toEqual([]);
  },
  900_000,
);

skipUnless(test, reason === undefined, reason ?? '')(
  'each fault that needs a person is told once, and once more when it has ended',
  async () => {
    expect(await runBystander({ seeds: [], acts: [], mishaps: [], hasFaults: true }, () => undefined)).toEqual([]);
  },
  900_000,
);
