import { parseMountInfo } from '@steppe/runtime/internal';
import { readFile, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { bindFilter, type BindRules } from './bind-filter.js';
import { runPerl } from './run-perl.js';

/** A filter outlasts its agent, but not for ever: the agent may never return. */
const LEASE_NS = 15n * 60n * 1_000_000_000n;

/**
 * The numbers are those of bpf(2): 5 loads a program, 8 attaches, 9 detaches, 13
 * opens, 15 describes, and 16 lists. The hooks 8 and 9 come before `bind` in IPv4 and IPv6. The name of a program tells
 * its network namespace and its node, so any later process finds it. A cgroup has room for 64, and those of namespaces
 * that have ended stay, so the oldest gives way.
 */
const LOADER = String.raw`
my ($path, $node) = @ARGV;
my @variants = split ' ', join '', <STDIN>;
sub bpf { my ($command, $format, @values) = @_; $reply = pack "$format \@128", @values; syscall $BPF, $command, $reply, 128 }
sub address { unpack 'Q', pack 'P', $_[0] }
sub attached {
  my $ids = pack 'x256';
  bpf(16, 'L4 Q L', $root, $_[0], 0, 0, address($ids), 64) == 0 or die "cannot list BPF programs: $!\n";
  map {
    my ($fd, $info) = (bpf(13, 'L', $_), pack 'x80');
    bpf(15, 'L2 Q', $fd, 80, address($info)) == 0 ? [$fd, unpack 'x64 Z16', $info] : ()
  } grep { $_ } unpack 'L*', $ids
}
if ($path) { open CGROUP, '<', $path or die "$path: $!\n"; $root = fileno CGROUP }
else {
  my $context = syscall 430, my $type = 'cgroup2', 0;
  syscall(431, $context, 6, 0, 0, 0) == 0 and ($root = syscall 432, $context, 0, 0) >= 0 or die "cannot mount cgroup2: $!\n";
}
my ($low, $high) = unpack 'H8 H8', $network;
my $prefix = sprintf 'steppe%05x', unpack('Q', $network) % 0xfffff;
my $name = $prefix . substr $node, 0, 4;
for my $hook (8, 9) {
  my @present = grep { $_->[1] =~ /^steppe/ } attached $hook;
  my @old = grep { index($_->[1], @variants ? $prefix : $name) == 0 } @present;
  if (@variants) {
    my ($fd, $license) = (-1, '');
    for (@variants) {
      my $code = pack 'H*', s/cookie_l/$low/r =~ s/cookie_h/$high/r;
      $fd = bpf 5, 'L2 Q2 x24 Z16 x4 L', 18, length($code) / 8, address($code), address($license), $name, $hook;
      last if $fd >= 0;
    }
    $fd >= 0 or die "cannot load a BPF program: $!\n";
    until (bpf(8, 'L4', $root, $fd, $hook, 2) == 0) {
      $! == 7 and @present or die "cannot attach a BPF program: $!\n";
      bpf 9, 'L3', $root, shift(@present)->[0], $hook;
    }
  }
  bpf(9, 'L3', $root, $_->[0], $hook) == 0 or $! == 2 or die "cannot detach a BPF program: $!\n" for @old;
}`;

/**
 * Replaces the filter of the agent's network namespace without a gap. Without ports, it removes that of this node.
 * @throws an `Error` that says why this machine cannot
 */
export async function loadBindFilter(nodeId: string, rules: Omit<BindRules, 'untilNs'>): Promise<void> {
  const leased = { ...rules, untilNs: process.hrtime.bigint() + LEASE_NS };
  const input = rules.ports.length === 0 ? '' : `${bindFilter(leased, true)} ${bindFilter(leased, false)}`;
  await runPerl(LOADER, [(await findHierarchy())?.mountpoint ?? '', nodeId], input);
}

/** The ID of the cgroup of version 2 that a process is in; `undefined` if that is unknown. */
export async function readCgroupId(pid: number): Promise<string | undefined> {
  try {
    const [hierarchy, table] = await Promise.all([findHierarchy(), readFile(`/proc/${pid}/cgroup`, 'utf8')]);
    const [, path] = /^0::(.*)$/m.exec(table) ?? [];
    if (hierarchy === undefined || path === undefined || path.includes('/..')) return undefined;
    const directory = posix.join(hierarchy.mountpoint, posix.relative(hierarchy.root, path));
    return `${(await stat(directory, { bigint: true })).ino}`;
  } catch {
    return undefined;
  }
}

/** Every process is in this hierarchy, also where the controllers use version 1. */
async function findHierarchy(): Promise<{ readonly mountpoint: string; readonly root: string } | undefined> {
  const mounts = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8')).filter(
    ({ type }) => type === 'cgroup2',
  );
  return mounts.find(({ root }) => root === '/') ?? mounts[0];
}
