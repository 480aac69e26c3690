import { expect, jest, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import { DnsGateway } from './dns-gateway.js';
import { DriftCheck } from './drift-check.js';
import { RepairLog } from './repair-log.js';

/** A gateway that has found everything in order. */
async function createSettled() {
  const kernel = { flags: ['UP'] };
  const logger = new RecordingLogger();
  const programs: string[] = [];
  const run = async (program: string): Promise<string> => {
    programs.push(program);
    if (program === 'sh') return `${kernel.flags.length}\n`;
    const link = { ifindex: 1, ifname: 'nomad-b', linkinfo: { info_kind: 'bridge' }, ...kernel };
    return JSON.stringify(program === 'ip' ? [{ ...link, addr_info: [{ family: 'inet', local: '172.26.72.1' }] }] : {});
  };
  const gateway = new DnsGateway({}, { logger, run });
  await gateway.repair();
  programs.length = 0;
  const groups = new DriftCheck({ run: async () => `${kernel.flags.length}\nports\n`, log: new RepairLog(logger) });
  return { kernel, gateway, programs, checkGroups: () => groups.run('table', async () => undefined) };
}

test('a quiet repair starts no program while group networks are checked, and a single shell without them', async () => {
  const { gateway, programs, checkGroups } = await createSettled();
  const listener = jest.fn();
  const ignore = gateway.onDrift(listener);
  for (let round = 0; round < 6; round += 1) await checkGroups().then(() => gateway.repair());
  expect([programs, listener.mock.calls]).toEqual([[], []]);
  await gateway.repair();
  expect(programs).toEqual(['sh']);
  ignore();
});

test('damage is reported at once, and repaired as often as it returns', async () => {
  const { kernel, gateway, programs, checkGroups } = await createSettled();
  const listener = jest.fn();
  const ignore = gateway.onDrift(listener);
  kernel.flags = [];
  for (let round = 0; round < 2; round += 1) {
    await checkGroups();
    expect(listener).toHaveBeenCalledTimes(1);
    await gateway.repair();
    expect(programs.splice(0)).toEqual(['sh', 'ip', 'ip', 'ip', 'iptables', 'nft']);
  }
  ignore();
});
