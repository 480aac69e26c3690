import type { Acl, AclCheck } from '@steppe/acl';
import type { Job, TaskGroup, VolumeRequest } from '@steppe/domain';
import type { AclRule } from '@steppe/http';

const READ = 'mount-readonly';
const WRITE = 'mount-readwrite';

/** Describes the check that `asAuthor` adds. */
export const VOLUME_RIGHTS = 'HvOp(host volumes of the job)';

/** The rule of a route whose handler uses `asAuthor`. */
export const withVolumeRights = (rule: AclRule): AclRule => ({ ...rule, later: VOLUME_RIGHTS });

/** Checks for the host volumes of a job, which give its tasks access to folders of the nodes. */
export const volumeChecks = ({ taskGroups }: Job, acl: Acl): readonly AclCheck[] =>
  taskGroups.flatMap((group) =>
    Object.entries(group.volumes)
      .filter(([, { type }]) => type === 'host')
      .map(([name, request]) => {
        const { source: volume } = request;
        // The right to write includes the right to read.
        const mayWrite = acl.allowHostVolumeOperation(volume, WRITE);
        return { check: 'HvOp', volume, operation: mayWrite || writes(group, name, request) ? WRITE : READ } as const;
      }),
  );

const writes = ({ tasks }: TaskGroup, name: string, { readOnly }: VolumeRequest): boolean =>
  !readOnly ||
  tasks.some(({ volumeMounts }) =>
    volumeMounts.some(({ volume, propagationMode }) => volume === name && propagationMode === 'bidirectional'),
  );
