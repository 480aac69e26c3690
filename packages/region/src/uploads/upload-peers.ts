import type { UploadContent } from './upload-files.js';

export interface UploadPeer {
  readonly name: string;
  /** Its RPC address; empty if it is unknown. */
  readonly address: string;
}

/** Port: the other servers of the region, as holders of uploads. */
export interface UploadPeers {
  /** The servers that count towards a majority, even if they are down. */
  listVoters(): Promise<readonly UploadPeer[]>;
  /** The servers that are alive, with the leader first. */
  alive(): readonly UploadPeer[];
  /** Streams the peer's own copy. */
  read(peer: UploadPeer, content: UploadContent, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Resolves when the peer has a copy on its disk. */
  replicate(peer: UploadPeer, content: UploadContent): Promise<void>;
}
