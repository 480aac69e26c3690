import type { Job } from '@steppe/domain';
import { apiError, type ApiRequest } from '@steppe/http';
import type { JobAuthor } from '@steppe/region/internal';
import { deniedMount, MOUNT_VOLUME, type Mount } from './volume-checks.js';

class MissingCapability extends Error {
  readonly mount: Mount;

  constructor(mount: Mount) {
    super('Permission denied');
    this.mount = mount;
  }
}

/** The caller as admission rules see it: without its token, which contains the secret. */
export async function resolveAdmissionCaller(request: ApiRequest): Promise<NonNullable<JobAuthor['caller']>> {
  const { accessorId, name, acl, workload } = await request.caller();
  return Object.freeze({ accessorId, name, acl, workload });
}

/**
 * Runs a write that may store a job on behalf of the caller. The job is checked inside the transaction, because only
 * there is it certain which version is stored.
 * @throws PERMISSION_DENIED, and what the write throws
 */
export async function writeAsAuthor<T>(request: ApiRequest, write: (author: JobAuthor) => Promise<T>): Promise<T> {
  const caller = await resolveAdmissionCaller(request);
  const { acl } = caller;
  const authorize = (job: Job): void => {
    const missing = deniedMount(job, MOUNT_VOLUME.predicate(request, acl));
    if (missing !== undefined) throw new MissingCapability(missing);
  };
  try {
    return await write({ isManagement: acl.isManagement(), authorize, caller, callerSignal: () => request.signal });
  } catch (error) {
    if (!(error instanceof MissingCapability)) throw error;
    // Logs the denial like any other.
    await MOUNT_VOLUME.authorize(request, error.mount);
    throw apiError('PERMISSION_DENIED');
  }
}
