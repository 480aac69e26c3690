import { expect, test } from '@jest/globals';
import { eventually, Program, skipUnless } from '@steppe/testing';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished, steppePath } from '../kit/programs.js';

const STUB = '/run/systemd/resolve/stub-resolv.conf';

/** Makes new namespaces look like a machine with systemd-resolved. */
const withResolved = (directory: string): string => `
ip link set lo up
mount -t tmpfs tmpfs /run
mkdir -p /run/systemd/resolve /run/etc /run/work
echo nameserver 127.0.0.53 >${STUB}
echo nameserver 192.0.2.53 >/run/systemd/resolve/resolv.conf
ln -s ..${STUB} /run/etc/resolv.conf
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/work overlay /etc
echo $$ >${directory}/pid`;

const task = (driver: string): string => `
    task "${driver}" {
      driver = "${driver}"
      config {
        command = "/bin/sh"
        args    = ["-c", "while sleep 0.2; do echo $(cat $NOMAD_ALLOC_DIR/data/round /etc/resolv.conf /run/systemd/resolve/resolv.conf); done"]
      }
      resources {
        cpu    = 10
        memory = 50
      }
    }`;

const check = `${withResolved('/run')}; ip link add name br0 type bridge; nft list tables`;
const isPossible = spawnSync('unshare', ['--net', '--mount', 'sh', '-ec', check]).status === 0;

skipUnless(
  test,
  isPossible,
  'needs root, ip, nft and overlayfs',
)(
  'tasks in a bridge network use the servers behind systemd-resolved, also after it has replaced its files',
  async () => {
    const cluster = new Cluster();
    const { directory } = cluster;
    chmodSync(directory, 0o755);
    const config = `client { alloc_dir = "${directory}/alloc" network_interface = "lo" cpu_total_compute = 1000 }`;
    writeFileSync(
      join(directory, 'job.hcl'),
      `job "dns" {\n group "dns" {\n network { mode = "bridge" }\n${task('exec')}${task('raw_exec')}\n}\n}`,
    );
    const machine = ['unshare', '--net', '--mount', 'sh', '-ec', `${withResolved(directory)}; exec "$@"`, 'sh'];
    try {
      await cluster.add({ isDev: true, host: '127.0.0.1', config, runner: [...machine, process.execPath] }).start();
      const inside = [`--target=${readFileSync(join(directory, 'pid'), 'utf8').trim()}`, '--net', '--mount', '--'];
      const sh = (script: string): string =>
        execFileSync('nsenter', [...inside, 'sh', '-ec', script], { encoding: 'utf8', stdio: 'pipe' });
      const runner = ['nsenter', ...inside, process.execPath];
      await finished(new Program(steppePath, ['job', 'run', '-detach', join(directory, 'job.hcl')], { runner }));
      const shared = `cd ${directory}/alloc/*/alloc`;
      for (const round of ['first', 'second']) {
        await eventually(async () => sh(`${shared}; echo ${round} >data/round`));
        await eventually(async () => {
          const lines = sh(`${shared}; tail -q -n 1 logs/exec.stdout.0 logs/raw_exec.stdout.0`);
          expect(lines).toBe(`${round} nameserver 192.0.2.53 nameserver 192.0.2.53\n`.repeat(2));
        });
        sh(`cp ${STUB} ${STUB}.new; mv ${STUB}.new ${STUB}`);
      }
      expect(sh('cat /etc/resolv.conf')).toBe('nameserver 127.0.0.53\n');
    } finally {
      await cluster.stop();
    }
  },
);
