import { ExternalStorage } from './external-storage.js';
import type { CsiOperationsDeps } from './operations-deps.js';
import { VolumeLocks } from './volume-locks.js';
import { VolumeRemovals } from './volume-removals.js';
import { VolumeWrites } from './volume-writes.js';

/** What users do with CSI volumes, on the leader. All methods throw VOLUME_REFUSED, and what a transaction throws. */
export class CsiOperations {
  readonly writes: VolumeWrites;
  readonly removals: VolumeRemovals;
  readonly storage: ExternalStorage;

  constructor(deps: CsiOperationsDeps) {
    const locks = new VolumeLocks();
    this.writes = new VolumeWrites(deps, locks);
    this.removals = new VolumeRemovals(deps, locks);
    this.storage = new ExternalStorage(deps);
  }
}
