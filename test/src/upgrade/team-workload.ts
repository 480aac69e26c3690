// What the region with the app also stores from 0.5.0 on: a second namespace with its apps, the owner of a domain, and a tombstone.
import { createCa, createCertificateRequest, createKey, issueCertificate } from '@steppe/certificates';
import { writeFiles } from '@steppe/testing';
import { CENTURY_HOURS, RECORDED_MS, type SecureRegion } from './secure-region.js';
import { job } from './workload.js';

/** The flags that name the app of the namespace `team`. */
export const PREVIEW = '-namespace=team -name=preview';

const MANIFEST = JSON.stringify({
  name: 'blog',
  steppe: {
    release: 'echo drafted >> data/journal',
    cron: { digest: { at: '0 3 1 7 *', run: 'true' } },
    volumes: { data: 'data' },
    targets: { staging: { domain: 'shop.example.com', sticky: true } },
  },
});

const PURGED_GROUP = `task "main" {
      driver = "exec"
      config {
        command = "/bin/sleep"
        args    = ["3600"]
      }
    }
    task "cleanup" {
      driver = "exec"
      lifecycle { hook = "poststop" }
      config { command = "/bin/true" }
      artifact { source = "./uploaded" }
    }`;

/** Leaves a stopped app with an archive of its volume, and an app that has only a value. */
export async function populateTeam(region: SecureRegion): Promise<void> {
  writeFiles(region.path('blog'), { 'package.json': MANIFEST, 'server.js': region.read('shop/server.js') });
  await region.steppe('namespace apply -max-priority=50 -static-ports=none team');
  await region.steppe(`deploy ${PREVIEW} -target=staging`, region.path('blog'));
  await region.steppe(`app volume save ${PREVIEW} data`, region.path('volume.tar.gz'));
  await region.steppe(`app run ${PREVIEW} -memory=200 -- rm data/journal`);
  await region.steppe(`app stop ${PREVIEW}`);
  await region.steppe('app env set -namespace=team -name=planned WORD=early');
}

/** The younger, stopped app gets the domain of `shop`, which only the table of owners tells. */
export async function shareIngress(region: SecureRegion): Promise<void> {
  const lifetime = { nowMs: RECORDED_MS, lifetimeMs: CENTURY_HOURS * 3_600_000 };
  const key = createKey();
  const order = { ...lifetime, request: await createCertificateRequest(key), dnsNames: ['*.example.com'] } as const;
  const certificate = await issueCertificate(order, await createCa({ name: 'Web CA', ...lifetime }));
  writeFiles(region.directory, { 'own.pem': `${certificate}\n${key}` });
  await region.steppe('ingress enable -detach -namespace=team');
  await region.steppe('ingress enable -detach');
  await region.steppe('ingress allow -detach shop.example.com');
  await region.steppe('ingress certificate add', region.path('own.pem'));
  // Unlike `ingress disable`, this keeps both namespaces.
  await region.steppe('job stop -detach -namespace=steppe-ingress steppe-ingress');
}

/** Stops the client's agent, and then purges one of its jobs. The file `purged/directory` has the path of that allocation. */
export async function purgeUnnoticed(region: SecureRegion): Promise<void> {
  writeFiles(region.path('purged'), { uploaded: 'for the cleanup', 'job.hcl': job('purged', '', PURGED_GROUP) });
  await region.steppe('job run -detach', region.path('purged/job.hcl'));
  const [allocation] = await region.waitForJob('purged');
  writeFiles(region.path('purged'), { directory: `worker/worker-data/alloc/${allocation?.ID}` });
  await region.stopAgent('worker/worker-data/agent.pid');
  await region.steppe('job stop -detach -purge purged');
}
