import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { Readable } from 'node:stream';
import { Deadline } from './deadline.js';
import { valueOf } from './fact.js';
import { RegionReader } from './region-reader.js';

const job = (Namespace: string, ID: string, Status: string) => ({ Namespace, ID, Status, Reason: 'x'.repeat(1_000) });

/** Reads a region in which a namespace has this many healthy jobs before its failing one. */
async function readWith(count: number) {
  const healthy = Array.from({ length: count }, (_, n) => job('rival', `a${1e6 + n}`, 'healthy'));
  const jobs = [...healthy, job('rival', 'z', 'failing'), job('shop', 'a', 'healthy'), job('shop', 'b', 'failing')];
  let sent = 0;
  const download = async (_: string, query: { status: string; per_page: number; next_token?: string }) => {
    const keyOf = ({ Namespace, ID }: (typeof jobs)[number]): string => `${Namespace}/${ID}`;
    const rest = jobs.filter((each) => query.status.includes(each.Status) && keyOf(each) >= (query.next_token ?? ''));
    const [page, next] = [rest.slice(0, query.per_page), rest[query.per_page]];
    sent += page.length;
    return { header: () => next && keyOf(next), body: Readable.from([JSON.stringify(page)]) };
  };
  const reader = new RegionReader({ download } as unknown as ApiClient, new Deadline(600_000));
  const rows = valueOf(await reader.jobHealth()) ?? [];
  const others = rows.filter(({ ID }) => ID.length === 1).map(({ Namespace, ID }) => `${Namespace}/${ID}`);
  return { sent, kept: rows.length, others: others.toSorted(), oversized: [...reader.oversized] };
}

test('beyond its share, the jobs of a namespace cost nothing more, and hide neither its failing job nor those of others', async () => {
  const others = ['rival/z', 'shop/a', 'shop/b'];
  expect(await readWith(1_000)).toEqual({ sent: 1_003, kept: 1_003, others, oversized: [] });
  const many = await readWith(3_000);
  expect(many).toMatchObject({ others, oversized: ['rival'] });
  expect(await readWith(30_000)).toEqual(many);
});
