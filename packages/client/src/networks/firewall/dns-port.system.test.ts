import { expect, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/runtime/simulation';
import { skipUnless } from '@steppe/testing';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { runProgram, type RunProgram } from '../../host/run-program.js';
import { DnsGateway } from '../dns-gateway.js';

const isPossible =
  spawnSync('unshare', ['--net', 'sh', '-ec', 'ip link add name br0 type bridge; iptables -S; nft list tables'])
    .status === 0;

skipUnless(
  test,
  isPossible,
  'needs root, ip, iptables and nft',
)('the gateway for DNS opens iptables once, and warns about another firewall', async () => {
  const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo ready; exec cat']);
  const exited = once(holder, 'exit');
  try {
    await once(holder.stdout, 'data');
    const run: RunProgram = (program, args, input) =>
      runProgram('nsenter', [`--target=${holder.pid}`, '--net', program, ...args], input);
    const logger = new RecordingLogger();
    const gateway = new DnsGateway({}, { logger, run });
    const rules = async () =>
      (await run('iptables', ['-S', 'INPUT'])).split('\n').filter((line) => line.includes('steppe:dns'));
    expect(await gateway.exists()).toBe(false);
    await Promise.all([gateway.prepare(), gateway.prepare()]);
    expect([await gateway.exists(), await rules()]).toEqual([true, []]);

    await run('iptables', ['-P', 'INPUT', 'DROP']);
    await run(
      'nft',
      ['-f', '-'],
      'table inet own { chain input { type filter hook input priority 0; policy drop; }; }',
    );
    await gateway.prepare();
    await gateway.prepare();
    expect(await rules()).toEqual(
      ['tcp', 'udp'].map((protocol) =>
        expect.stringContaining(`-d 172.26.72.1/32 -p ${protocol} -m ${protocol} --dport 53`),
      ),
    );
    expect(logger.lines.filter(({ level }) => level === 'warn')).toMatchObject([
      { fields: { chain: 'inet own input' } },
    ]);
    expect(logger.faults.messages).toEqual(['a firewall may block the DNS queries of tasks']);
    await run('nft', ['insert rule inet own input ip daddr 172.26.72.1 th dport 53 accept']);
    await gateway.prepare();
    expect(logger.faults.messages).toEqual([]);
    await run('nft', ['flush chain inet own input; add rule inet own input th dport { 22, 53, 80 } accept']);
    await gateway.prepare();
    expect(logger.faults.messages).toEqual([]);
  } finally {
    holder.kill();
    await exited;
  }
});
