// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { SAFE_TRAEFIK } from '@steppe/apps/internal';
import { eventually, programOnPath, S3Server, skipUnless } from '@steppe/testing';
import { ACME_FLAGS, IngressCluster, ROOTS, whyNoIngress } from '../ingress/ingress-cluster.js';
import { mirrorOfNode } from '../machine/workstation.js';
import { readSteps } from './page-steps.js';
import { whyNoSshHosts } from './test-hosts.js';

const cluster = new IngressCluster();
const { hosts, reader } = cluster;
const MACHINE = '10.0.0.21';
const NTFY = 'http://10.0.0.2:2586';
const s3 = new S3Server('10.0.0.2');

/** The guide, with stand-ins for GitHub, Let's Encrypt, ntfy.sh, S3 and the keyboard. */
const guide = readSteps('docs/start/first-app.md').map((step) => ({
  ...step,
  machines: 'workstation',
  commands: step.commands.map(({ line, output }) => ({
    line: line
      .replace('203.0.113.10', MACHINE)
      .replace('https://github.com', 'file:///run/github')
      .replace('ingress enable', `$& ${ACME_FLAGS}`)
      .replace('https://ntfy.sh/YOUR-SECRET-TOPIC', `${NTFY}/shop -format=ntfy`)
      .replace('=KEY', `=${s3.credentials.AWS_ACCESS_KEY_ID}`)
      .replace('=SECRET', `=${s3.credentials.AWS_SECRET_ACCESS_KEY}`)
      .replace('s3:https://HOST/BUCKET', () => `-passphrase-file=/run/passphrase ${s3.repository}`)
      // With `env`, the reader does not repeat a command. Only the first request may have to wait, for the certificate.
      .replace(step.heading.endsWith('Deploy the app') ? /^steppe/ : /^(?:steppe|curl)/, 'env $&'),
    output,
  })),
}));
const mistake = guide.findIndex(({ heading }) => heading.endsWith('Break it, and revert'));

/** The archive holds the Traefik that we have, under the name of the release that the guide must name. */
const WORKSTATION = `
  ln -s /run/shared/server/main.mjs /usr/local/bin/steppe
  CURL_CA_BUNDLE=${ROOTS}
  echo silent > ~/.curlrc
  echo show-error >> ~/.curlrc
  echo 'a long passphrase' > /run/passphrase
  version=v${SAFE_TRAEFIK[0]}
  downloads=/run/github/traefik/traefik/releases/download/$version
  mkdir -p $downloads
  tar -hc -C $(dirname $(command -v traefik)) traefik | gzip -1 > $downloads/traefik_\${version}_linux_amd64.tar.gz
  (cd $downloads; sha256sum *.gz > traefik_\${version}_checksums.txt)`;

/** It has no Traefik yet, one core, and what Linux leaves of 2 GB. */
const SMALL_MACHINE = `
  umount /usr/local/bin/traefik
  rm /usr/local/bin/traefik
  echo "sed -i 's/^client {$/& memory_total_mb = 1900 cpu_total_compute = 2000/' /etc/steppe/worker.hcl" > /run/steppe-worker.before`;

// The app needs `node:sqlite`.
const node = process.env['STEPPE_TEST_NODE'] ?? programOnPath('node-lts');
const missing = node === undefined ? 'node-lts' : ['restic', 'weed', 'ntfy'].find((name) => !programOnPath(name));
const reason = whyNoSshHosts() ?? whyNoIngress() ?? (missing && `${missing} is not installed`);

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('the app of the guide', () => {
  beforeAll(async () => {
    await hosts.create({ workstation: '10.0.0.2', client: MACHINE });
    await hosts.startSsh(mirrorOfNode(node ?? ''));
    await cluster.startPebble();
    await cluster.point(MACHINE, 'shop');
    await cluster.run(WORKSTATION);
    await cluster.run(`setsid ${s3.prepareCommand().join(' ')} > /run/weed.log 2>&1 &
      setsid ntfy serve --listen-http=${new URL(NTFY).host} > /run/ntfy.log 2>&1 &`);
    await eventually(() => cluster.run(`curl -f -X PUT -d ready ${s3.readyUrl}`));
    await reader.on('client', SMALL_MACHINE);
  });
  afterAll(async () => {
    await hosts.remove();
    await s3.stop();
  });

  test('is deployed to a small machine with HTTPS, and backed up', async () => {
    await reader.follow(guide.slice(0, mistake));
    expect(await cluster.steppe('node status $(steppe node status -quiet)')).toContain('/1.9 GiB');
    expect(await cluster.run(`curl '${NTFY}/shop/json?poll=1'`)).toMatch(/test/i);
    expect(await cluster.steppe('backups list')).toContain('shop/shop/data');
  }, 900_000);

  test('is broken, reverted and restored', async () => {
    await cluster.run(`cp server.js ~; sed -i 's/insert into orders default values/delete from orders/' server.js`);
    await reader.follow(guide.slice(mistake));
    await cluster.run('cp ~/server.js .');
    expect(await cluster.visit('shop/orders', '-X POST')).toBe('Orders: 2\n');
  });

  test.each(['migrate.js', 'server.js'])(
    'has one problem after a crash of %s, and none after the repair',
    async (file) => {
      await cluster.run(`cp ${file} ~; echo 'throw new Error("mistake")' >> ${file}`);
      expect(await reader.refused('workstation', 'steppe deploy')).toContain('Error: mistake');
      expect((await cluster.steppe('app status')).match(/^\* /gm)).toHaveLength(1);
      expect(await cluster.run(`cp ~/${file} .; steppe deploy`)).toContain('follows the failed attempt');
      expect(await cluster.steppe('app status')).not.toMatch(/fail|degraded/i);
      // The record of the crashes stays, as information.
      expect(await cluster.steppe('doctor || true')).not.toMatch(/(?<!\[info\] jobs\.crashes): job shop/);
    },
  );

  test('serves its data after a restart of the machine', async () => {
    await reader.on('client', 'systemctl poweroff');
    await reader.boot('client');
    await cluster.untilVisit('shop/orders', 'Orders: 2');
    await eventually(async () => expect(await cluster.steppe('app status')).toMatch(/Health += healthy/));
  });
});
