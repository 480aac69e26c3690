import { expect, test } from '@jest/globals';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { INFO, PODMAN_INFO } from '../engine/engine-replies.js';
import { engineAbilities } from '../fingerprint/engine-abilities.js';
import { agentCores } from '../tasks/agent-cores.js';
import { enforceableLimits } from './enforceable-limits.js';

const ASKED = { CpuShares: 100, CpusetCpus: '1', Memory: 64, MemorySwap: 64, PidsLimit: -1, OomScoreAdj: 0 };
const ROOTLESS = { SecurityOptions: ['name=seccomp,profile=default', 'name=rootless'] };
const DOCKER = {
  CgroupVersion: '2',
  MemoryLimit: true,
  CPUShares: true,
  CpuCfsQuota: true,
  CPUSet: true,
  PidsLimit: true,
};
const PODMAN = { BuildahVersion: '1.28.2', CgroupVersion: '2', MemoryLimit: false, CPUShares: false, CPUSet: false };
const delegated = (...cgroupControllers: readonly string[]) => ({ host: { cgroupControllers } });

test.each([
  ['an unknown engine', undefined, undefined, undefined],
  ['Docker', DOCKER, undefined, undefined],
  ['Docker without the memory controller', { ...DOCKER, MemoryLimit: false }, undefined, 'memory'],
  ['rootless Docker', { ...DOCKER, ...ROOTLESS, CPUSet: false }, undefined, 'cores'],
  [
    'rootless Docker without systemd',
    { ...DOCKER, ...ROOTLESS, CgroupDriver: 'none' },
    undefined,
    'memory, cpu, cores',
  ],
  ['Podman', PODMAN, undefined, undefined],
  ['rootless Podman', { ...PODMAN, Rootless: true }, delegated('memory', 'pids'), 'cpu, cores'],
  [
    'rootless Podman with cpusets',
    { ...PODMAN, Rootless: true },
    delegated('cpuset', 'cpu', 'memory', 'pids'),
    undefined,
  ],
  ['rootless Podman without its own API', { ...PODMAN, Rootless: true }, undefined, 'cores'],
  [
    'rootless Podman on cgroup v1',
    { ...PODMAN, Rootless: true, CgroupVersion: '1' },
    delegated(),
    'memory, cpu, cores',
  ],
])('%s gets only the limits that it can enforce', (_, info, podmanInfo, lacking) => {
  const abilities = engineAbilities(
    info && decodeValue(INFO, info),
    podmanInfo && decodeValue(PODMAN_INFO, podmanInfo),
  );
  const { limits, warnings } = enforceableLimits(ASKED, abilities);
  expect(warnings.map((warning) => /cannot enforce (.*);/.exec(warning)?.[1])).toEqual(
    lacking === undefined ? [] : [lacking],
  );
  const has = (setting: string): boolean => lacking?.includes(setting) !== true;
  expect(['Memory', 'CpuShares', 'CpusetCpus'].map((field) => field in limits)).toEqual(
    ['memory', 'cpu', 'cores'].map(has),
  );
});

test.each([
  ['0-127', '0-3\n', ''],
  ['2-127', '0-3\n', '2-3'],
  ['0-1,3', '0,2-3\n', '0,3'],
])('an agent that may use the cores %s of %j confines containers to %j', (allowed, online, cores) => {
  expect(agentCores(`Cpus_allowed:\tff\nCpus_allowed_list:\t${allowed}\n`, online)).toBe(cores);
});
