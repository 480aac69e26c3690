import { eventually, hasRestic, hasSeaweedFs, writeFiles } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { chmodSync, cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ADDRESSES } from '../docs/page-reader.js';
import { whyNoSshHosts } from '../docs/test-hosts.js';
import { IngressCluster, whyNoIngress } from '../ingress/ingress-cluster.js';
import { CENTURY_HOURS, preloading, shiftClock } from './secure-region.js';

/** The host with a server and a client. */
export const MACHINE = 'server-1';
/** A further client from 0.6.0 on, whose files are not kept. */
export const NEIGHBOUR = 'client-1';
export const PROGRAMS = '/usr/local/lib/steppe';

/** What the archive has of each host. */
const KEPT = {
  workstation: 'root/.config root/.cache root/kept',
  [MACHINE]: `etc/steppe etc/systemd/system/{steppe*,enabled} var/lib/steppe* .${PROGRAMS} usr/local/bin/steppe*`,
};
/** The programs of a version, and the download of its Node.js. */
const LEFT_OUT = ['versions/*/node', 'versions/*/steppe', 'versions/*/node_modules', '.cache/*node-v*.tar.gz'];

/** It writes the header of an addon for x86-64, and a word that tells one compilation from another. */
const NODE_GYP = `const { mkdirSync, writeFileSync } = require('node:fs');
const header = Buffer.from('7f454c460201' + '00'.repeat(12) + '3e00', 'hex');
mkdirSync('build/Release', { recursive: true });
writeFileSync('build/Release/addon.node', Buffer.concat([header, Buffer.from(require('node:crypto').randomUUID())]));`;

export function whyNoStoredMachine(): string | undefined {
  if (process.arch !== 'x64') return 'the apps were deployed for x86-64';
  return (
    whyNoSshHosts() ??
    whyNoIngress() ??
    (hasRestic && hasSeaweedFs ? undefined : 'restic or SeaweedFS is not installed')
  );
}

/** A workstation, and the machine that it adds over SSH. Hosts have their own files and addresses, so nothing needs replacing. */
export class StoredMachine extends IngressCluster {
  /** @param nowMs - the date of the commands and the agents. Tasks have the real one */
  async create(checkout: string, nowMs: number): Promise<void> {
    const { hosts, reader } = this;
    await hosts.create({
      workstation: ADDRESSES.workstation,
      [MACHINE]: ADDRESSES[MACHINE],
      [NEIGHBOUR]: ADDRESSES[NEIGHBOUR],
    });
    await hosts.startSsh();
    this.#copyBuild(checkout);
    // `machine add` has no such flag, and its own CA would expire after ten years.
    const lasting = `if (process.argv[2] === "init" && process.argv.includes("-systemd")) process.argv.push("-keys-from=/run/shared/keys");`;
    writeFiles(hosts.shared, {
      environment: `export NODE_OPTIONS='${preloading(shiftClock(nowMs - Date.now()) + lasting)}'\n`,
      'npm/node_modules/node-gyp/package.json': '{ "name": "node-gyp" }',
      'npm/node_modules/node-gyp/bin/node-gyp.js': NODE_GYP,
      // Hosts share the cgroups of the real machine.
      'steppe-worker.before': `sed -i -e /cgroup_parent/d -e "s/^client {/&\\n  cgroup_parent = \\"$(hostname)-${randomUUID()}\\"/" /etc/steppe/worker.hcl`,
    });
    await reader.on('workstation and server and client', 'cp /run/shared/environment ~/.bashrc; source ~/.bashrc');
    // The archive names owners by number, and must not name the resolver of the real machine. With another boot ID, the tests
    // see a reboot on the machine of the recording too.
    await reader.on(
      'server and client',
      `cp /run/shared/steppe-worker.before /run
      rm -f /etc/resolv.conf; echo nameserver ${ADDRESSES.workstation} > /etc/resolv.conf
      groupadd --system --non-unique --gid 964 steppe; useradd --system --non-unique --uid 964 --gid 964 steppe
      echo ${randomUUID()} > /run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id`,
    );
    // A deployment uploads the npm that is beside its Node.js.
    await this.run(`ln -sf /run/shared/server/main.mjs /usr/local/bin/steppe
      [ -f /usr/local/bin/node ] && [ ! -L /usr/local/bin/node ] || cp --remove-destination "$(readlink -f "$(command -v node)")" /usr/local/bin/node
      mkdir -p /usr/local/lib/node_modules; rm -rf /usr/local/lib/node_modules/npm; cp -r /run/shared/npm /usr/local/lib/node_modules`);
  }

  /** Starts Pebble with the certificate that the ingress trusts, and leads the domains to the machine. */
  async startAuthority(): Promise<void> {
    await this.run('cp ~/kept/pebble.{pem,key} /run/shared');
    await this.startPebble({ validDays: CENTURY_HOURS / 24, nodes: MACHINE });
    await this.point(ADDRESSES[MACHINE], 'shop', 'www');
  }

  onMachine(line: string): Promise<string> {
    return this.reader.on(MACHINE, line);
  }

  async read<T>(path: string): Promise<T> {
    return JSON.parse(await this.steppe(`operator api '${path}'`)) as T;
  }

  /** The page of an app behind the ingress. The root of Pebble changes with each start, so the certificate is not verified. */
  readPage(name: string): Promise<string> {
    return eventually(() => this.run(`env curl -sSfk -m 100 https://${name}.example.com`));
  }

  /** Shuts the machine down, and copies the files of the hosts. */
  async save(directory: string): Promise<void> {
    await this.onMachine('systemctl stop steppe; systemctl stop steppe-worker');
    await this.onMachine('systemctl poweroff');
    await this.reader.powerOn(MACHINE);
    const excluded = LEFT_OUT.map((pattern) => `--exclude='${pattern}'`).join(' ');
    for (const [host, paths] of Object.entries(KEPT)) {
      const copy = `tar -c --warning=no-file-ignored ${excluded} ${paths} | tar -x -C ${directory}/${host}`;
      await this.reader.on(host, `mkdir -p ${directory}/${host}; (cd /; ${copy})`);
    }
  }

  /** Gives the hosts their files, with this build in the place of the release's. */
  async load(directory: string): Promise<void> {
    for (const [host, paths] of Object.entries(KEPT))
      await this.reader.on(host, `(cd ${directory}/${host}; tar -c --numeric-owner ${paths} | tar -x -C /)`);
    await this.onMachine(`(cd ${PROGRAMS}/current; cp -r /run/shared/server steppe; cp -r /run/shared/node_modules .
      install -D "$(command -v node)" node/bin/node)`);
  }

  #copyBuild(checkout: string): void {
    const copies = {
      server: 'dist/bundle',
      'package.json': 'package.json',
      'node_modules/@lmdb': 'node_modules/@lmdb',
    };
    for (const [to, from] of Object.entries(copies)) {
      const target = join(this.hosts.shared, to);
      rmSync(target, { recursive: true, force: true });
      const filter = (path: string): boolean => !path.endsWith('.map');
      cpSync(join(checkout, 'apps/server', from), target, { recursive: true, dereference: true, filter });
    }
    chmodSync(join(this.hosts.shared, 'server/main.mjs'), 0o755);
  }
}
