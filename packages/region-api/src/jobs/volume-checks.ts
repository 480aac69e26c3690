import type { Job, TaskGroup } from '@steppe/domain';
import type { VolumeRequest } from '@steppe/domain/internal';
import type { AclRule } from '@steppe/http';
import { namespacePermission, Permission, withChecks } from '@steppe/http/internal';
import { READ_PLUGINS } from '../shared/permissions.js';

const READ = 'mount-readonly';
const WRITE = 'mount-readwrite';

interface Mount {
  readonly volume: string;
  readonly operation: string;
}

/** Host volumes give the tasks of a job access to directories of the nodes. */
export const MOUNT_VOLUME = new Permission((mount: Mount) => ({ check: 'HvOp', ...mount }), {
  volume: 'host volumes of the job',
  operation: `${WRITE} or ${READ}`,
});

export const MOUNT_CSI_VOLUME = namespacePermission('namespace of the job', 'csi-mount-volume');
export const REGISTER_PLUGIN = namespacePermission('namespace of the job', 'csi-register-plugin');

/** What `writeAsAuthor` checks. */
export const VOLUME_CHECKS = [
  MOUNT_VOLUME,
  MOUNT_CSI_VOLUME.labeled((check) => `with CSI volumes ${check}`),
  READ_PLUGINS.labeled((check) => `with CSI volumes ${check}`),
  REGISTER_PLUGIN.labeled((check) => `with CSI plugins ${check}`),
] as const;

/** The rule of a route whose handler uses `asAuthor`. */
export const withVolumeChecks = (rule: AclRule): AclRule => withChecks(rule, ...VOLUME_CHECKS);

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
