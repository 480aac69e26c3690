import type { Job, TaskGroup, VolumeRequest } from '@steppe/domain';
import type { AclRule } from '@steppe/http';
import { Permission, withChecks } from '@steppe/http/internal';

const READ = 'mount-readonly';
const WRITE = 'mount-readwrite';

export interface Mount {
  readonly volume: string;
  readonly operation: string;
}

/** Host volumes give the tasks of a job access to directories of the nodes. */
export const MOUNT_VOLUME = new Permission((mount: Mount) => ({ check: 'HvOp', ...mount }), {
  volume: 'host volumes of the job',
  operation: `${WRITE} or ${READ}`,
});

/** The rule of a route whose handler uses `asAuthor`. */
export const withVolumeChecks = (rule: AclRule): AclRule => withChecks(rule, MOUNT_VOLUME);

/** The first mount of a job's host volumes that is not allowed. */
export const deniedMount = ({ taskGroups }: Job, mayMount: (mount: Mount) => boolean): Mount | undefined =>
  taskGroups
    .flatMap((group) =>
      Object.entries(group.volumes)
        .filter(([, { type }]) => type === 'host')
        .map(([name, request]) => ({ volume: request.source, operation: writes(group, name, request) ? WRITE : READ })),
    )
    // Write access implies read access.
    .find((mount) => !mayMount({ ...mount, operation: WRITE }) && !mayMount(mount));

const writes = ({ tasks }: TaskGroup, name: string, { readOnly }: VolumeRequest): boolean =>
  !readOnly ||
  tasks.some(({ volumeMounts }) =>
    volumeMounts.some(({ volume, propagationMode }) => volume === name && propagationMode === 'bidirectional'),
  );
