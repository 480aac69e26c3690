import type { RequestOf } from '@steppe/csi/internal';
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmdirSync, statSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  accessModeOf,
  idOf,
  refuse,
  requireFields,
  requireOrder,
  requireVolume,
  type Handlers,
  type Instance,
} from './service.js';

/** The methods of the node service, by the capability that announces them. */
export const NODE_SERVICE: Readonly<Record<string, Handlers>> = {
  always: {
    NodeGetInfo(_, { storage, node, zone, maxVolumes }) {
      storage.nodes.set(node, zone);
      return { externalNodeId: node, maxVolumes, topology: zone === '' ? undefined : { segments: { zone } } };
    },
    NodePublishVolume(request, instance) {
      const { externalId, stagingPath, targetPath: path, capability, readOnly } = request;
      const { storage, node, has } = instance;
      requireFields({ path, capability });
      requireAttached(request, instance);
      const isStaged = has('STAGE_UNSTAGE_VOLUME');
      requireOrder(!isStaged || isMounted(stagingPath), `${externalId} is not staged`);
      requireOrder(existsSync(dirname(path)), 'the parent of the target does not exist');
      if (!readOnly && accessModeOf(capability) !== 'multi-node-multi-writer') {
        const writers = storage.mounts.where({ externalId, role: 'writer' });
        requireOrder(
          writers.every((other) => other.node === node && other.path === path),
          `${externalId} has another writer`,
        );
      }
      storage.mounts.set(idOf(node + path), { externalId, node, path, role: readOnly ? 'reader' : 'writer' });
      // A file stands for a block device. Enforcing `readOnly` is left to the agent, as it is with many real plugins.
      const isBlock = capability?.block !== undefined;
      const source = join(isStaged ? stagingPath : storage.dataOf(externalId), isBlock ? 'device' : '');
      if (isBlock) for (const file of [source, path]) appendFileSync(file, '');
      else mkdirSync(path, { recursive: true });
      bind(source, path, instance.appliesFlags.includes('publish') ? capability : undefined);
      return {};
    },
    NodeUnpublishVolume({ externalId, targetPath: path }, instance) {
      requireFields({ externalId, path });
      unbind(path, instance);
      if (existsSync(path) && !instance.leavesTarget) (statSync(path).isDirectory() ? rmdirSync : unlinkSync)(path);
      return {};
    },
  },
  STAGE_UNSTAGE_VOLUME: {
    NodeStageVolume(request, instance) {
      const { externalId, stagingPath: path, capability } = request;
      const { storage, node } = instance;
      requireFields({ path, capability });
      requireAttached(request, instance);
      requireOrder(existsSync(path), 'the staging directory does not exist');
      const staged = storage.mounts.where({ externalId, node, role: 'staging' });
      requireOrder(
        staged.every((other) => other.path === path),
        `${externalId} is staged at another path`,
      );
      storage.mounts.set(idOf(node + path), { externalId, node, path, role: 'staging' });
      bind(storage.dataOf(externalId), path, instance.appliesFlags.includes('stage') ? capability : undefined);
      return {};
    },
    NodeUnstageVolume({ externalId, stagingPath: path }, instance) {
      requireFields({ externalId, path });
      const mounts = instance.storage.mounts.where({ externalId, node: instance.node });
      requireOrder(
        mounts.every(({ role }) => role === 'staging'),
        `${externalId} is still published`,
      );
      unbind(path, instance);
      return {};
    },
  },
  EXPAND_VOLUME: {
    NodeExpandVolume({ externalId, targetPath }, { storage }) {
      requireFields({ targetPath });
      const { capacity } = requireVolume(storage, externalId);
      return isMounted(targetPath) ? { capacity } : refuse('NOT_FOUND', `${externalId} is not at ${targetPath}`);
    },
  },
};

function requireAttached(
  { externalId, publishContext }: RequestOf<'NodeStageVolume'>,
  { storage, node, has }: Instance,
): void {
  requireVolume(storage, externalId);
  if (!has('CONTROLLER_SERVICE') || !has('PUBLISH_UNPUBLISH_VOLUME')) return;
  const key = `${externalId}@${node}`;
  requireOrder(storage.attachments.get(key) !== undefined, `${externalId} is not attached to ${node}`);
  requireOrder(publishContext['attachment'] === key, 'the publish context is not that of the attachment');
}

const isMounted = (path: string): boolean =>
  readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .some((line) => line.split(' ')[1]?.replaceAll('\\040', ' ') === path);

function bind(source: string, path: string, capability: RequestOf<'NodeStageVolume'>['capability']): void {
  const options = capability?.mount?.mountFlags.includes('ro') === true ? 'bind,ro' : 'bind';
  if (!isMounted(path)) execFileSync('mount', ['-o', options, source, path]);
}

function unbind(path: string, { storage, node }: Instance): void {
  if (isMounted(path)) execFileSync('umount', [path]);
  storage.mounts.delete(idOf(node + path));
}
