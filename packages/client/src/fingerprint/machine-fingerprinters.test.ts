import { describe, expect, test } from '@jest/globals';
import { hostname, machine, release, totalmem } from 'node:os';
import { ArchFingerprinter } from './arch-fingerprinter.js';
import { CpuFingerprinter } from './cpu-fingerprinter.js';
import { parseCpuSpeeds } from './cpu-speed.js';
import { HostFingerprinter } from './host-fingerprinter.js';
import { KernelFingerprinter } from './kernel-fingerprinter.js';
import { MemoryFingerprinter } from './memory-fingerprinter.js';
import { NomadFingerprinter } from './nomad-fingerprinter.js';
import { OsFingerprinter, parseOsRelease } from './os-fingerprinter.js';
import { SignalsFingerprinter } from './signals-fingerprinter.js';
import { processorStructure, smbiosTable } from '../testing/smbios-table.js';
import { textFiles } from '../testing/text-files.js';

const failing = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

describe('arch', () => {
  test.each([
    ['x64', 'amd64'],
    ['arm64', 'arm64'],
    ['ia32', '386'],
    ['riscv64', 'riscv64'],
  ])('maps %s to %s', async (architecture, expected) => {
    const { attributes } = await new ArchFingerprinter({ architecture }).fingerprint();
    expect(attributes).toEqual({ 'cpu.arch': expected });
  });

  test('reads the values of this machine', async () => {
    const { attributes } = await new ArchFingerprinter().fingerprint();
    expect(attributes['cpu.arch']).toMatch(/^[a-z0-9]+$/);
  });
});

test('kernel', async () => {
  await expect(new KernelFingerprinter().fingerprint()).resolves.toEqual({
    attributes: { 'kernel.name': process.platform, 'kernel.version': release(), 'kernel.arch': machine() },
  });
});

test('host', async () => {
  await expect(new HostFingerprinter().fingerprint()).resolves.toEqual({
    attributes: { 'unique.hostname': hostname() },
  });
});

test('signals', async () => {
  const { attributes } = await new SignalsFingerprinter().fingerprint();
  expect(attributes['os.signals']?.split(',')).toEqual(
    expect.arrayContaining(['SIGHUP', 'SIGINT', 'SIGKILL', 'SIGNULL', 'SIGTERM']),
  );
  expect(attributes['os.signals']).not.toContain('SIGCHLD');
});

describe('nomad', () => {
  test.each([
    [
      { version: '2.0.6', revision: 'abc' },
      {
        'nomad.version': '2.0.6',
        'nomad.revision': 'abc',
        'nomad.csi_plugins': 'true',
        'nomad.service_discovery': 'true',
      },
    ],
    [
      { version: '2.0.6', serviceDiscovery: false, httpAddress: '10.0.0.1:4646' },
      { 'nomad.version': '2.0.6', 'nomad.csi_plugins': 'true', 'unique.advertise.address': '10.0.0.1:4646' },
    ],
  ])('%j', async (options, attributes) => {
    await expect(new NomadFingerprinter(options).fingerprint()).resolves.toEqual({ attributes });
  });
});

describe('os', () => {
  const DEBIAN = `PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"\nVERSION_ID="12"\nID=debian\nHOME_URL="https://www.debian.org/"\n`;
  const ROLLING = `# made by hand\nNAME='Arch Linux'\nID=arch\nBUILD_ID=rolling\n`;

  test.each([
    ['a distribution with releases', { '/etc/os-release': DEBIAN }, { 'os.name': 'debian', 'os.version': '12' }],
    [
      'a point release of Debian',
      { '/etc/os-release': DEBIAN, '/etc/debian_version': '12.11\n' },
      { 'os.name': 'debian', 'os.version': '12.11' },
    ],
    [
      'the testing release of Debian',
      { '/etc/os-release': DEBIAN, '/etc/debian_version': 'trixie/sid\n' },
      { 'os.name': 'debian', 'os.version': '12' },
    ],
    [
      'a point release of CentOS',
      {
        '/etc/os-release': 'ID="centos"\nVERSION_ID="7"',
        '/etc/redhat-release': 'CentOS Linux release 7.9.2009 (Core)',
      },
      { 'os.name': 'centos', 'os.version': '7.9.2009' },
    ],
    [
      'control groups',
      { '/etc/os-release': ROLLING, '/proc/self/mounts': 'cgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n' },
      { 'os.name': 'arch', 'os.cgroups.version': '2' },
    ],
    ['a distribution without releases', { '/etc/os-release': ROLLING }, { 'os.name': 'arch' }],
    ['the copy of the vendor', { '/usr/lib/os-release': DEBIAN }, { 'os.name': 'debian', 'os.version': '12' }],
    ['an empty file', { '/etc/os-release': '' }, { 'os.name': process.platform }],
    ['no file', {}, { 'os.name': process.platform }],
  ])('%s', async (_, files, attributes) => {
    await expect(new OsFingerprinter({ read: textFiles(files) }).fingerprint()).resolves.toEqual({ attributes });
  });

  test('fails if the file cannot be read at the moment', async () => {
    await expect(new OsFingerprinter({ read: failing('EMFILE') }).fingerprint()).rejects.toThrow('EMFILE');
  });

  test('accepts all shell quoting styles', () => {
    expect(
      parseOsRelease(`A=plain\nB="with \\"quotes\\" and \\$"\nC='single \\ back'\n  D=indented  \nnonsense\nE=`),
    ).toEqual({
      A: 'plain',
      B: 'with "quotes" and $',
      C: 'single \\ back',
      D: 'indented',
      E: '',
    });
  });
});

describe('cpu', () => {
  const processors =
    (...speeds: readonly number[]) =>
    () =>
      speeds.map((speed) => ({ model: ' AMD EPYC ', speed }));
  const maxFreq = (index: number) => `/sys/devices/system/cpu/cpu${index}/cpufreq/cpuinfo_max_freq`;

  test('uses the maximum frequency of each core if the kernel reports it', async () => {
    const read = textFiles({ [maxFreq(0)]: '3400000\n', [maxFreq(1)]: '2200000\n' });
    const fingerprinter = new CpuFingerprinter({}, { processors: processors(800, 801, 1_500), read });
    await expect(fingerprinter.fingerprint()).resolves.toEqual({
      attributes: {
        'cpu.numcores': '3',
        'cpu.reservablecores': '0',
        'cpu.modelname': 'AMD EPYC',
        'cpu.frequency': '3400',
        'cpu.totalcompute': '7100',
        'cpu.usablecompute': '7100',
      },
      resources: { cpuShares: 7_100, totalCores: 3, coreMhz: 2_366, reservableCores: [] },
    });
  });

  test('falls back to /proc/cpuinfo if Node.js reports no frequency', async () => {
    const table = ['processor\t: 0', 'cpu MHz\t\t: 2596.144', '', 'processor\t: 1', 'cpu MHz\t\t: 2596.400', ''].join(
      '\n',
    );
    expect(parseCpuSpeeds(table)).toEqual([2_596.144, 2_596.4]);
    const fingerprinter = new CpuFingerprinter(
      {},
      { processors: processors(0, 0), read: textFiles({ '/proc/cpuinfo': table }) },
    );
    const { attributes, resources } = await fingerprinter.fingerprint();
    expect(attributes).toMatchObject({ 'cpu.frequency': '2596', 'cpu.totalcompute': '5193' });
    expect(resources?.cpuShares).toBe(5_193);
  });

  test.each([
    [
      's390x',
      'bogomips per cpu: 3241.00\n\ncpu number      : 0\ncpu MHz dynamic : 4000\ncpu MHz static  : 5200\n',
      5_200,
    ],
    ['POWER', 'processor\t: 0\ncpu\t\t: POWER9\nclock\t\t: 2750.000000MHz\n\ntimebase\t: 512000000\n', 2_750],
    ['LoongArch', 'processor\t\t: 0\nCPU MHz\t\t\t: 2500.00\nBogoMIPS\t\t: 5000.00\n', 2_500],
  ])('reads /proc/cpuinfo of %s, also for cores that it does not list', async (_, table, mhz) => {
    const read = textFiles({ '/proc/cpuinfo': table });
    const found = await new CpuFingerprinter({}, { processors: processors(0, 0), read }).fingerprint();
    expect([found.resources?.cpuShares, found.warnings]).toEqual([2 * mhz, undefined]);
  });

  const ARM = { '/proc/cpuinfo': 'processor\t: 0\nBogoMIPS\t: 243.75\nCPU part\t: 0xd0c\n', [maxFreq(0)]: 'unknown' };
  const CPPC = '/sys/devices/system/cpu/cpu0/acpi_cppc/nominal_freq';
  const smbios = async (): Promise<Buffer> => smbiosTable(processorStructure({ current: 2_500 }));

  test.each([
    [3_000, 'from ACPI CPPC', { [CPPC]: '3000\n' }, smbios],
    [2_500, 'from SMBIOS', { [CPPC]: '0\n' }, smbios],
    [2_000, 'a default', { [CPPC]: '3000000\n' }, failing('EACCES')],
    [2_000, 'a default', {}, failing('ENOENT')],
  ])('estimates %i MHz (%s) if the kernel reports no speed', async (mhz, source, files, readBytes) => {
    const deps = { processors: processors(0, 0), read: textFiles({ ...ARM, ...files }), readBytes };
    await expect(new CpuFingerprinter({}, deps).fingerprint()).resolves.toMatchObject({
      attributes: { 'cpu.frequency': `${mhz}`, 'cpu.totalcompute': `${2 * mhz}` },
      resources: { cpuShares: 2 * mhz, coreMhz: mhz },
      warnings: [expect.stringContaining(`${mhz} MHz per core (${source}) unless client.cpu_total_compute`)],
    });
  });

  test('needs no estimate with a configured total', async () => {
    const deps = { processors: processors(0, 0), read: textFiles(ARM) };
    const { resources, warnings } = await new CpuFingerprinter({ totalComputeMhz: 6_000 }, deps).fingerprint();
    expect([resources?.cpuShares, resources?.coreMhz, warnings]).toEqual([6_000, 3_000, undefined]);
  });

  test('does not settle for an estimate when a read fails', async () => {
    const fingerprinter = new CpuFingerprinter({}, { processors: processors(0), read: failing('EIO') });
    await expect(fingerprinter.fingerprint()).rejects.toThrow('EIO');
  });

  test('uses the configured total compute but keeps the detected frequency', async () => {
    const fingerprinter = new CpuFingerprinter(
      { totalComputeMhz: 5_000 },
      { processors: processors(2_000, 2_000), read: textFiles({}) },
    );
    const { attributes, resources } = await fingerprinter.fingerprint();
    expect(attributes).toMatchObject({ 'cpu.frequency': '2000', 'cpu.totalcompute': '5000' });
    expect(resources).toMatchObject({ cpuShares: 5_000, totalCores: 2, coreMhz: 2_000 });
  });

  test.each([
    ['all', {}, [0, 1, 2, 3], undefined, '8000'],
    ['the configured ones', { usableCores: [1, 2, 9] }, [1, 2], [0, 3], '4000'],
    ['all but those of the node', { reserved: { cores: [0], cpuShares: 500 } }, [1, 2, 3], [0], '5500'],
  ])('offers %s for reservation', async (_name, options, reservableCores, disabledCores, usable) => {
    const fingerprinter = new CpuFingerprinter(options, {
      processors: processors(2_000, 2_000, 2_000, 2_000),
      read: textFiles({}),
      cgroups: { cores: [0, 1, 2, 3] },
    });
    const { attributes, resources } = await fingerprinter.fingerprint();
    expect(attributes).toMatchObject({
      'cpu.reservablecores': `${reservableCores.length}`,
      'cpu.totalcompute': '8000',
      'cpu.usablecompute': usable,
    });
    expect(resources).toMatchObject({ cpuShares: 8_000, totalCores: 4, reservableCores });
    expect(resources?.disabledCores).toEqual(disabledCores);
  });

  test('reads the values of this machine', async () => {
    const { attributes } = await new CpuFingerprinter().fingerprint();
    expect(Number(attributes['cpu.numcores'])).toBeGreaterThan(0);
  });
});

describe('memory', () => {
  test('reads the values of this machine', async () => {
    await expect(new MemoryFingerprinter().fingerprint()).resolves.toEqual({
      attributes: { 'memory.totalbytes': `${totalmem()}` },
      resources: { memoryMb: Math.floor(totalmem() / 1024 / 1024) },
    });
  });

  test('uses the configured size', async () => {
    await expect(new MemoryFingerprinter({ memoryTotalMb: 512 }).fingerprint()).resolves.toEqual({
      attributes: { 'memory.totalbytes': '536870912' },
      resources: { memoryMb: 512 },
    });
  });
});
