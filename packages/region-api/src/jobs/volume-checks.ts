import type { Acl, AclCheck } from '@steppe/acl';
import type { Job, TaskGroup, VolumeRequest } from '@steppe/domain';
import type { AclRule } from '@steppe/http';

const READ = 'mount-readonly';
const WRITE = 'mount-readwrite';

/** Describes the check that `asAuthor` adds. */
export const VOLUME_CHECKS = 'HvOp(host volumes of the job)';

/** The rule of a route whose handler uses `asAuthor`. */
export const withVolumeChecks = (rule: AclRule): AclRule => ({ ...rule, later: VOLUME_CHECKS });

/** The ACL checks for a job's host volumes, which give its tasks access to directories of the nodes. */
export const volumeChecks = ({ taskGroups }: Job, acl: Acl): readonly AclCheck[] =>
  taskGroups.flatMap((group) =>
    Object.entries(group.volumes)
      .filter(([, { type }]) => type === 'host')
      .map(([name, request]) => {
        const { source: volume } = request;
        // Write access implies read access.
        const mayWrite = acl.allowHostVolumeOperation(volume, WRITE);
        return { check: 'HvOp', volume, operation: mayWrite || writes(group, name, request) ? WRITE : READ } as const;
      }),
  );

const writes = ({ tasks }: TaskGroup, name: string, { readOnly }: VolumeRequest): boolean =>
  !readOnly ||
  tasks.some(({ volumeMounts }) =>
    volumeMounts.some(({ volume, propagationMode }) => volume === name && propagationMode === 'bidirectional'),
  );
