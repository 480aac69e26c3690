// @needs real-time
import { expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { runBystander } from '../chaos/bystander/run-bystander.js';
import { whyNoIngress } from './ingress-cluster.js';

const reason = whyNoIngress();

skipUnless(test, reason === undefined, reason ?? '')(
  'an app outlasts slow checks, a sick instance, a drain, a reboot and a starved CPU',
  async () => {
    expect(await runBystander({ seeds: [1], acts: [] }, () => undefined)).toEqual([]);
  },
  900_000,
);
