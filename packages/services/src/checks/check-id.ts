import type { ServiceCheck } from '@steppe/domain/internal';
import { createHash } from 'node:crypto';

interface CheckOwner {
  readonly allocId: string;
  readonly group: string;
}

const NS_PER_MS = 1_000_000n;

/** Identifies a check of an allocation as Nomad does. @param check - before interpolation */
export function checkId(check: ServiceCheck, { allocId, group }: CheckOwner): string {
  const hash = createHash('sha256');
  const { addressMode, name, portLabel, taskName, type } = check;
  const onUpdate = check.onUpdate || 'require_healthy';
  const texts = [allocId, group, taskName, name, type, portLabel, onUpdate, addressMode];
  for (const text of texts) hash.update(text);
  for (const ms of [check.intervalMs, check.timeoutMs]) {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(BigInt(ms) * NS_PER_MS);
    hash.update(bytes);
  }
  for (const text of [check.protocol, check.path, check.method, `${check.tlsSkipVerify}`]) hash.update(text);
  return hash.digest('hex');
}
