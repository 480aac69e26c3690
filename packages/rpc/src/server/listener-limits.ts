import { heapLimitBytes, type QuotaLimits } from '@steppe/runtime/internal';

const MIB = 2 ** 20;
/** The heap that is set aside for one open call. */
const CALL_BYTES = 16 * 1024;

type Subject = 'connections' | 'handshakes' | 'calls' | 'bytes';

/** The fixed limits of the RPC port, whose owners are addresses. They leave room for 5,000 nodes on one server. */
export const LISTENER_LIMITS: Record<Subject, QuotaLimits> = {
  connections: { total: 32_768 },
  handshakes: { total: 8_192 },
  calls: { total: Math.max(16_384, Math.floor(heapLimitBytes() / CALL_BYTES)), perOwner: 32_768 },
  bytes: { total: 512 * MIB, perOwner: 256 * MIB },
};
