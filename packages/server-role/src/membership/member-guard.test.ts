import { describe, expect, test } from '@jest/globals';
import { BUILD } from '@steppe/agent-core';
import type { Member } from '@steppe/domain';
import { memberGuard } from './member-guard.js';

const OPTIONS = { ownName: 'alder.north', region: 'north', open: false, embedded: true };
const member = (name: string, tags: Readonly<Record<string, string>>, status: Member['status'] = 'alive'): Member => ({
  name,
  address: '10.0.0.2',
  port: 4648,
  status,
  tags,
  protocol: { min: 1, max: 5, current: 2 },
  delegate: { min: 2, max: 5, current: 4 },
});
const server = (region: string, build: string = BUILD.fullVersion) => ({ role: 'nomad', port: '4647', build, region });

describe('the member guard of a server', () => {
  test('accepts servers of other regions, and the server itself', () => {
    const guard = memberGuard(OPTIONS);
    expect(guard(member('alder.north', server('north')))).toBeUndefined();
    expect(guard(member('birch.south', server('south')))).toBeUndefined();
  });

  test('rejects members that are not servers, unless the pool is open', () => {
    const web = member('web-1', { role: 'web' });
    expect(memberGuard(OPTIONS)(web)).toBe("member 'web-1' is not a server");
    expect(memberGuard({ ...OPTIONS, open: true })(web)).toBeUndefined();
  });

  test('rejects a second server of the region if the state is not shared, and suggests a fix', () => {
    const second = member('birch.north', server('north'));
    expect(memberGuard(OPTIONS)(second)).toMatch(
      /^member 'birch\.north' is a second server of region 'north'.*bootstrap_expect/,
    );
    expect(memberGuard({ ...OPTIONS, open: true })(second)).toMatch(/second server/);
    expect(memberGuard({ ...OPTIONS, embedded: false })(second)).toBeUndefined();
  });

  test('rejects a removed server that returns, but not the news that it has failed', () => {
    const guard = memberGuard({ ...OPTIONS, embedded: false, removed: new Set(['gone']) });
    const tags = { ...server('north'), id: 'gone' };
    expect(guard(member('birch.north', tags))).toContain('was removed from the region');
    expect(guard(member('birch.north', tags, 'failed'))).toBeUndefined();
    expect(guard(member('birch.north', { ...tags, id: 'new' }))).toBeUndefined();
  });

  test('accepts Nomad servers of any region, and ignores servers that left or failed', () => {
    const guard = memberGuard(OPTIONS);
    expect(guard(member('nomad.north', server('north', '1.11.0')))).toBeUndefined();
    expect(guard(member('birch.north', server('north'), 'left'))).toBeUndefined();
    expect(guard(member('birch.north', server('north'), 'failed'))).toBeUndefined();
  });
});
