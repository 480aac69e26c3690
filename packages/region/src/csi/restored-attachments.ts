import type { StateImage, StateReader, StoredRow } from '@steppe/state';
import { CSI_ATTACHMENTS, CSI_VOLUMES, csiAttachmentKey, csiVolumeKey } from '@steppe/state/internal';

/**
 * A restore does not roll back the storage system. So the current attachments of the snapshot's volumes stay, and those
 * that only the snapshot has are attached again.
 */
export function withCurrentAttachments(image: StateImage, current: StateReader): StateImage {
  const { index, tables } = image;
  const { codec, name } = CSI_ATTACHMENTS;
  const volumes = new Map(tables.get(CSI_VOLUMES.name)?.rows.map((row) => [row.key, row]));
  const rows = new Map(tables.get(name)?.rows.map((row) => [row.key, unconfirmed(row)]));
  for (const { createIndex: _created, modifyIndex: _modified, ...attachment } of current.rows(CSI_ATTACHMENTS)) {
    const volumeKey = csiVolumeKey(attachment.namespace, attachment.volumeId);
    const restored = volumes.get(volumeKey);
    if (restored === undefined || restored.isUnreadable === true) continue;
    if (CSI_VOLUMES.codec.decode(restored.value).externalId !== current.get(CSI_VOLUMES, volumeKey)?.externalId)
      continue;
    const key = csiAttachmentKey(attachment);
    rows.set(key, { key, value: codec.encode(attachment), createIndex: index, modifyIndex: index });
  }
  return rows.size === 0 ? image : { index, tables: new Map(tables).set(name, { index, rows: [...rows.values()] }) };
}

function unconfirmed(row: StoredRow): StoredRow {
  const { codec } = CSI_ATTACHMENTS;
  const attachment = row.isUnreadable === true ? undefined : codec.decode(row.value);
  if (attachment?.status !== 'attached' || !attachment.usesController) return row;
  return { ...row, value: codec.encode({ ...attachment, status: 'attaching' }) };
}
