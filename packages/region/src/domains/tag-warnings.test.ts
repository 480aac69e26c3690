import { expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { NAMESPACES } from '@steppe/state/internal';
import { AppRegion, serviceJob, USER } from '../testing/app-region.js';

test('a job is told of the tags that are left out, if its namespace is served and not trusted', async () => {
  const region = new AppRegion();
  await region.start();
  await region.state.transact((tx) => tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name: INGRESS_JOB.namespace }));
  const Tags = [
    'traefik.enable=true',
    'traefik.http.middlewares.m.basicauth.usersfile=/users',
    'traefik.http.routers.r.middlewares=m,typo',
  ];
  const job = serviceJob('x', { count: 0, crons: [], task: { Services: [{ Name: 'web', Provider: 'nomad', Tags }] } });
  const warningsWith = async (settings: object) => {
    const meta = { steppe_ingress: JSON.stringify(settings) };
    await region.jobs.register({ ...serviceJob('x', { count: 0 }), ...INGRESS_JOB, meta }, USER);
    return (await region.jobs.register(job, USER)).warnings;
  };
  const namespaces = ['default'];
  const warnings = await warningsWith({ namespaces });
  expect(warnings).toContain('usersfile');
  expect(warnings.match(/no running job defines the middleware \w+/g)).toEqual([expect.stringContaining('typo')]);
  expect(await warningsWith({ namespaces: [] })).not.toContain('usersfile');
  expect(await warningsWith({ namespaces, terms: [{ namespace: 'default', trust: ['all'] }] })).not.toContain(
    'usersfile',
  );
  await region.stop();
});
