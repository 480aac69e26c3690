import type { Job } from '@steppe/domain';
import { apiError, type ApiRequest } from '@steppe/http';
import type { Permission } from '@steppe/http/internal';
import type { JobAuthor } from '@steppe/region/internal';
import { csiPluginIdsOf } from '@steppe/state/internal';
import { READ_PLUGINS } from '../shared/permissions.js';
import { deniedMount, MOUNT_CSI_VOLUME, MOUNT_VOLUME, REGISTER_PLUGIN } from './volume-checks.js';

class MissingCapability extends Error {
  /** Repeats the check, which logs the denial like any other. */
  readonly deny: () => Promise<void>;

  constructor(deny: () => Promise<void>) {
    super('Permission denied');
    this.deny = deny;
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
  const check = <Subject>(permission: Permission<Subject>, subject: Subject): void => {
    if (!permission.predicate(request, acl)(subject))
      throw new MissingCapability(() => permission.authorize(request, subject));
  };
  const authorize = (job: Job): void => {
    const missing = deniedMount(job, MOUNT_VOLUME.predicate(request, acl));
    if (missing !== undefined) check(MOUNT_VOLUME, missing);
    if (job.taskGroups.some(({ volumes }) => Object.values(volumes).some(({ type }) => type === 'csi'))) {
      check(MOUNT_CSI_VOLUME, job.namespace);
      check(READ_PLUGINS, undefined);
    }
    if (csiPluginIdsOf(job).length > 0) check(REGISTER_PLUGIN, job.namespace);
  };
  try {
    return await write({ isManagement: acl.isManagement(), authorize, caller, callerSignal: () => request.signal });
  } catch (error) {
    if (!(error instanceof MissingCapability)) throw error;
    await error.deny();
    throw apiError('PERMISSION_DENIED');
  }
}
