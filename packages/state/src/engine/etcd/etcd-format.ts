import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { stateError } from '../../errors.js';
import type { CallOptions, EtcdClient } from './etcd-client.js';
import { rangeEnd, type EtcdKeys } from './etcd-keys.js';
import { REQUEST_BYTES, type Change } from './etcd-requests.js';
import { COMPARE_CREATE_REVISION } from './wire/etcd-messages.js';

/** Format 2 adds blobs and long keys. A region keeps format 1, which every release reads, until it needs them. */
export type EtcdFormat = 1 | 2;
export const NEWEST_FORMAT: EtcdFormat = 2;

interface FormatDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
}

/** Each server registers with the newest format that it reads. */
const REGISTRATION = v.object({ rpcAddress: v.string(), format: v.optional(v.number(), 1) });

const formatName = (format: EtcdFormat): string => `steppe-state ${format}`;

export const formatChange = (keys: EtcdKeys, format: EtcdFormat): Change => ({
  put: { key: keys.format, value: formatName(format) },
});

/** Claims an unused prefix. @throws STATE_FORMAT_UNSUPPORTED */
export async function requireFormat({ client, keys }: FormatDeps, options?: CallOptions): Promise<void> {
  const read = { range: { key: keys.format } };
  // Reads first, because a full etcd rejects any transaction that might write.
  let [stored] = (await client.range(read.range, options)).kvs;
  if (stored === undefined) {
    const { succeeded, responses } = await client.txn(
      {
        compare: [{ target: COMPARE_CREATE_REVISION, key: keys.format, createRevision: 0 }],
        success: [formatChange(keys, 1)],
        failure: [read],
      },
      options,
    );
    if (succeeded) return;
    stored = responses[0]?.range?.kvs[0];
  }
  const found = stored?.value.toString('utf8');
  if (found === formatName(1) || found === formatName(2)) return;
  throw stateError(
    { code: 'STATE_FORMAT_UNSUPPORTED', found: found ?? '', place: keys.format },
    `etcd's key ${keys.format} holds "${found}": a newer version of Steppe or something else uses this prefix; upgrade, or set another prefix`,
  );
}

/** @param size - of the write, in bytes @throws STATE_TRANSACTION_TOO_LARGE if a running server lacks the newest format */
export async function requireUpgradedServers({ client, keys }: FormatDeps, size: number): Promise<void> {
  const key = keys.server('');
  const { kvs } = await client.range({ key, rangeEnd: rangeEnd(key) });
  const outdated = kvs.flatMap(({ value }) => {
    const server = tryDecodeJson(REGISTRATION, value.toString('utf8'));
    return server !== undefined && server.format < NEWEST_FORMAT ? [server.rpcAddress] : [];
  });
  if (outdated.length === 0) return;
  throw stateError(
    { code: 'STATE_TRANSACTION_TOO_LARGE', size, limit: REQUEST_BYTES, unit: 'bytes' },
    `this write is too large, or has too long a name, for servers of an earlier release; first upgrade ${outdated.join(', ')}`,
  );
}
