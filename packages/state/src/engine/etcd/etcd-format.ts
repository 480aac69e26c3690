import { stateError } from '../../errors.js';
import type { CallOptions, EtcdClient } from './etcd-client.js';
import type { EtcdKeys } from './etcd-keys.js';
import type { Change } from './etcd-requests.js';
import { COMPARE_CREATE_REVISION } from './wire/etcd-messages.js';

/** Format 2 adds blobs and long keys. A region keeps format 1 until it needs them. */
export type EtcdFormat = 1 | 2;
export const NEWEST_FORMAT: EtcdFormat = 2;

interface FormatDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
}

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
