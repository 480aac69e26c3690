import type { RequestOf } from '@steppe/csi/internal';
import { chmodSync, cpSync, mkdirSync, rmSync } from 'node:fs';
import { accessModeOf, idOf, refuse, requireFields, requireOrder, requireVolume, type Handlers } from './service.js';

const DEFAULT_CAPACITY = 1_024 * 1_024;

/** The methods of the controller service, by the capability that announces them. */
export const CONTROLLER_SERVICE: Readonly<Record<string, Handlers>> = {
  always: {
    ValidateVolumeCapabilities({ externalId, capabilities }, { storage }) {
      requireFields({ capabilities: capabilities[0] });
      requireVolume(storage, externalId);
      const isKnown = capabilities.every((capability) => accessModeOf(capability) !== '');
      return isKnown ? { confirmed: { capabilities } } : { message: 'unknown access mode' };
    },
  },
  CREATE_DELETE_VOLUME: {
    CreateVolume({ name, capabilities, range, source, topologies, parameters }, { storage, zone }) {
      requireFields({ name, capabilities: capabilities[0] });
      const externalId = `vol-${idOf(name)}`;
      const { capacityMin = 0, capacityMax = 0 } = range ?? {};
      const existing = storage.volumes.get(externalId);
      if (existing !== undefined) {
        const fits = existing.capacity >= capacityMin && (capacityMax === 0 || existing.capacity <= capacityMax);
        return fits ? { volume: existing } : refuse('ALREADY_EXISTS', `${name} has another size`);
      }
      const data = storage.dataOf(externalId);
      const origin = (source?.snapshot ?? source?.volume)?.id;
      if (origin === undefined) mkdirSync(data, { recursive: true });
      else if ((source?.snapshot === undefined ? storage.volumes : storage.snapshots).get(origin) === undefined)
        refuse('NOT_FOUND', `no source ${origin}`);
      else cpSync(storage.dataOf(origin), data, { recursive: true });
      chmodSync(data, 0o777);
      const topology = topologies?.preferred[0] ?? topologies?.required[0] ?? { segments: { zone } };
      const capacity = capacityMin || capacityMax || DEFAULT_CAPACITY;
      const volume = {
        externalId,
        capacity,
        source,
        context: { ...parameters, share: externalId },
        topologies: zone === '' ? [] : [topology],
      };
      storage.volumes.set(externalId, volume);
      return { volume };
    },
    DeleteVolume({ externalId }, { storage }) {
      requireFields({ externalId });
      if (storage.volumes.get(externalId) === undefined) return {};
      const uses = [...storage.attachments.where({ externalId }), ...storage.mounts.where({ externalId })];
      requireOrder(uses.length === 0, `${externalId} is in use`);
      rmSync(storage.dataOf(externalId), { recursive: true, force: true });
      storage.volumes.delete(externalId);
      return {};
    },
  },
  CLONE_VOLUME: {},
  PUBLISH_UNPUBLISH_VOLUME: {
    ControllerPublishVolume({ externalId, externalNodeId: node, capability, readOnly }, { storage, maxVolumes }) {
      requireFields({ node, capability });
      if (readOnly) refuse('INVALID_ARGUMENT', 'the plugin lacks PUBLISH_READONLY');
      const { topologies } = requireVolume(storage, externalId);
      const zone = storage.nodes.get(node) ?? refuse('NOT_FOUND', `no node ${node}`);
      requireOrder(
        topologies.every(({ segments }) => segments['zone'] === zone),
        `${node} is in another zone`,
      );
      const isExclusive = accessModeOf(capability).startsWith('single-node');
      for (const other of storage.attachments.where({ externalId })) {
        requireOrder(
          other.node === node || !(isExclusive || other.isExclusive),
          `${externalId} is attached to ${other.node}`,
        );
      }
      const neighbors = storage.attachments.where({ node }).filter((other) => other.externalId !== externalId);
      if (maxVolumes > 0 && neighbors.length >= maxVolumes) refuse('RESOURCE_EXHAUSTED', `${node} is full`);
      storage.attachments.set(`${externalId}@${node}`, { externalId, node, isExclusive });
      return { publishContext: { attachment: `${externalId}@${node}` } };
    },
    ControllerUnpublishVolume({ externalId, externalNodeId }, { storage }) {
      requireFields({ externalId });
      for (const { node } of storage.attachments.where({
        externalId,
        ...(externalNodeId !== '' && { node: externalNodeId }),
      })) {
        requireOrder(storage.mounts.where({ externalId, node }).length === 0, `${externalId} is mounted on ${node}`);
        storage.attachments.delete(`${externalId}@${node}`);
      }
      return {};
    },
  },
  EXPAND_VOLUME: {
    ControllerExpandVolume({ externalId, range }, { storage }) {
      requireFields({ range });
      const volume = requireVolume(storage, externalId);
      const capacity = Math.max(volume.capacity, range?.capacityMin ?? 0);
      storage.volumes.set(externalId, { ...volume, capacity });
      return { capacity, isNodeExpansionRequired: true };
    },
  },
  LIST_VOLUMES: {
    ListVolumes(request, { storage }) {
      const entries = storage.volumes.where({}).map((volume) => {
        const externalNodeIds = storage.attachments.where({ externalId: volume.externalId }).map(({ node }) => node);
        return { volume, status: { externalNodeIds, condition: undefined } };
      });
      return pageOf(entries, request);
    },
  },
  LIST_VOLUMES_PUBLISHED_NODES: {},
  CREATE_DELETE_SNAPSHOT: {
    CreateSnapshot({ externalId, name }, { storage }) {
      requireFields({ name });
      const { capacity } = requireVolume(storage, externalId);
      const id = `snap-${idOf(name)}`;
      let snapshot = storage.snapshots.get(id);
      if (snapshot === undefined) {
        cpSync(storage.dataOf(externalId), storage.dataOf(id), { recursive: true });
        const createTime = { seconds: Math.floor(Date.now() / 1_000), nanos: 0 };
        snapshot = { id, externalSourceVolumeId: externalId, sizeBytes: capacity, createTime, isReady: true };
        storage.snapshots.set(id, snapshot);
      }
      if (snapshot.externalSourceVolumeId !== externalId) refuse('ALREADY_EXISTS', `${name} is of another volume`);
      return { snapshot };
    },
    DeleteSnapshot({ snapshotId }, { storage }) {
      requireFields({ snapshotId });
      if (storage.snapshots.get(snapshotId) === undefined) return {};
      rmSync(storage.dataOf(snapshotId), { recursive: true, force: true });
      storage.snapshots.delete(snapshotId);
      return {};
    },
  },
  LIST_SNAPSHOTS: {
    ListSnapshots({ snapshotId, externalId, ...page }, { storage }) {
      const snapshots = storage.snapshots.where({
        ...(snapshotId !== '' && { id: snapshotId }),
        ...(externalId !== '' && { externalSourceVolumeId: externalId }),
      });
      return pageOf(
        snapshots.map((snapshot) => ({ snapshot })),
        page,
      );
    },
  },
};

function pageOf<T>(all: readonly T[], { maxEntries, startingToken }: RequestOf<'ListVolumes'>) {
  const start = Number(startingToken);
  if (!/^\d*$/.test(startingToken) || start > all.length) refuse('ABORTED', 'invalid token');
  const end = maxEntries === 0 ? all.length : start + maxEntries;
  return { entries: all.slice(start, end), nextToken: end < all.length ? String(end) : '' };
}
