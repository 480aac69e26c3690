import { FairQuota, type QuotaLimits, type QuotaShare } from '@steppe/runtime/internal';
import { rpcError, type RpcError } from '../errors.js';
import type { RpcPeerIdentity } from '../handshake/peer-identity.js';

/** The limit on calls covers this much for each, so that ordinary blocking queries take nothing from large transfers. */
const FREE_BYTES = 4_096;

/**
 * Limits what client agents hold on a server, across all their sessions. They are told apart by address, because the
 * node id of a forward session is not verified.
 */
export class ClientQuotas {
  readonly #calls: FairQuota;
  readonly #bytes: FairQuota;
  readonly #onExceeded: (peer: RpcPeerIdentity, error: RpcError) => void;

  constructor(
    limits: { readonly calls: QuotaLimits; readonly bytes: QuotaLimits },
    onExceeded: (peer: RpcPeerIdentity, error: RpcError) => void,
  ) {
    this.#calls = new FairQuota(limits.calls);
    this.#bytes = new FairQuota(limits.bytes);
    this.#onExceeded = onExceeded;
  }

  /**
   * Counts a call, which may evict an older one.
   * @returns the share for the bytes that the call buffers; `undefined` for a server, which is trusted
   */
  open(peer: RpcPeerIdentity, method: string, onEvict: (error: RpcError) => void): QuotaShare | undefined {
    if (peer.role === 'server') return undefined;
    const release = (): void => {
      call.release();
      bytes?.release();
      isReleased = true;
    };
    const evict = (limit: number, unit = 'open calls'): void => {
      release();
      const message = `rpc: ${method} was ended at the limit of ${limit} ${unit} for client agents`;
      const error = rpcError({ code: 'RPC_TOO_MANY_CALLS', method }, message);
      this.#onExceeded(peer, error);
      onEvict(error);
    };
    const resize = (amount: number): void => {
      if (isReleased) return;
      if (amount > FREE_BYTES)
        bytes ??= this.#bytes.open(peer.remoteAddress, (limit) => evict(limit, 'buffered bytes'));
      bytes?.resize(Math.max(0, amount - FREE_BYTES));
    };
    let isReleased = false;
    let bytes: QuotaShare | undefined;
    const call = this.#calls.open(peer.remoteAddress, evict);
    call.resize(1);
    return { resize, release };
  }
}
