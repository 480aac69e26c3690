// @needs real-time
import { expect, test } from '@jest/globals';
import { skipUnless } from '@steppe/testing';
import { runBystander } from '../chaos/bystander/run-bystander.js';
import { whyNoIngress } from './ingress-cluster.js';

const reason = whyNoIngress();

skipUnless(test, reason === undefined, reason ?? '')(
  'an app serves, deploys, restarts and gets a certificate, whatever another team submits',
  async () => {
    const acts = ['file', 'chains', 'tcp', 'takeover', 'domains', 'reads'] as const;
    expect(await runBystander({ seeds: [1], acts, mishaps: [] }, () => undefined)).toEqual([]);
  },
  900_000,
);
