import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

/** Paths of a bootable Debian system. */
export interface BaseSystem {
  readonly kernel: string;
  readonly initrd: string;
  readonly disk: string;
}

/** The virtio port on which the guest accepts scripts. */
export const SHELL_PORT = 'shell';

const SUITE = 'bookworm';
const BOOT_PACKAGES = [
  'linux-image-cloud-amd64',
  'initramfs-tools',
  'busybox',
  'kmod',
  'udev',
  'systemd',
  'systemd-sysv',
];
const USUAL_PACKAGES = [
  'dbus',
  'iproute2',
  'nftables',
  'iptables',
  'procps',
  'curl',
  'libstdc++6',
  'libatomic1',
  'docker.io',
];

/** Written before the installation: a small initrd is much quicker to build and to load. */
const EARLY_FILES = {
  'etc/initramfs-tools/conf.d/small': 'MODULES=list\n',
  'usr/share/initramfs-tools/modules.d/virtio': 'virtio_pci\nvirtio_blk\nvirtio_console\next4\n',
};

const FILES = {
  'etc/hostname': 'guest\n',
  'etc/hosts': '127.0.0.1 localhost guest\n',
  'etc/resolv.conf': 'nameserver 10.0.2.3\n',
  'etc/fstab': '/dev/vda / ext4 defaults 0 0\n/dev/vdb /usr/local ext4 defaults 0 0\n',
  'etc/systemd/network/wired.network':
    '[Match]\nName=en* eth*\n[Network]\nAddress=10.0.2.15/24\nGateway=10.0.2.2\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n',
  // Emulation is slow.
  'etc/systemd/system.conf.d/slow.conf': '[Manager]\nDefaultTimeoutStartSec=900\nDefaultDeviceTimeoutSec=900\n',
  'etc/systemd/system/shell.service': `[Unit]
After=systemd-udev-trigger.service
[Service]
ExecStart=/bin/bash /opt/shell
Environment=HOME=/root
OOMPolicy=continue
[Install]
WantedBy=multi-user.target
`,
  // Reads a script from each line, and answers with a line that has its exit code and output.
  'opt/shell': `until [ -e /dev/virtio-ports/${SHELL_PORT} ]; do sleep 1; done
exec 3<>/dev/virtio-ports/${SHELL_PORT}
echo 0 >&3
while read -r script <&3; do
  base64 -d <<<"$script" >/run/script
  bash -e /run/script </dev/null >/run/output 2>&1 3>&-
  echo "$? $(base64 -w0 /run/output)" >&3
done
`,
};

const UNITS = {
  enable: ['shell', 'systemd-networkd'],
  // They take long to start, so only tests that need them do that.
  disable: ['docker.service', 'docker.socket', 'containerd'],
  mask: ['apt-daily.timer', 'apt-daily-upgrade.timer', 'e2scrub_all.timer', 'e2scrub_reap.service', 'getty.target'],
};

/** Builds Debian with systemd and cgroup v2, once for each recipe. Needs root, and Debian's mirror. */
export function baseSystem(added: readonly string[] = USUAL_PACKAGES): BaseSystem {
  const packages = [...BOOT_PACKAGES, ...added];
  const cache = join(homedir(), '.cache', 'steppe', 'guest');
  const recipe = JSON.stringify([SUITE, packages, EARLY_FILES, FILES, UNITS]);
  const directory = join(cache, createHash('sha256').update(recipe).digest('hex').slice(0, 12));
  if (!existsSync(directory)) {
    const draft = `${directory}.new`;
    rmSync(draft, { recursive: true, force: true });
    build(draft, join(cache, 'packages'), packages);
    renameSync(draft, directory);
  }
  return filesIn(directory);
}

const filesIn = (directory: string): BaseSystem => ({
  kernel: join(directory, 'vmlinuz'),
  initrd: join(directory, 'initrd.img'),
  disk: join(directory, 'disk.img'),
});

function build(directory: string, downloads: string, packages: readonly string[]): void {
  const root = join(directory, 'root');
  const { kernel, initrd, disk } = filesIn(directory);
  mkdirSync(downloads, { recursive: true });
  writeFiles(root, EARLY_FILES);
  const options = ['--variant=minbase', `--cache-dir=${downloads}`, `--include=${packages.join(',')}`];
  // Its mounts and daemons end with these namespaces, even if it fails.
  execFileSync('unshare', ['--mount', '--pid', '--fork', '--kill-child', 'debootstrap', ...options, SUITE, root]);
  writeFiles(root, FILES);
  for (const [verb, units] of Object.entries(UNITS)) {
    if (verb === 'disable' && !packages.includes('docker.io')) continue;
    execFileSync('chroot', [root, 'systemctl', '--root=/', '--quiet', verb, ...units]);
  }
  copyFileSync(join(root, 'vmlinuz'), kernel);
  copyFileSync(join(root, 'initrd.img'), initrd);
  for (const unused of ['var/cache/apt', 'var/lib/apt/lists', 'usr/share/doc', 'usr/share/locale']) {
    rmSync(join(root, unused), { recursive: true, force: true });
  }
  execFileSync('mkfs.ext4', ['-q', '-d', root, disk, '4G']);
  rmSync(root, { recursive: true });
}

function writeFiles(root: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}
