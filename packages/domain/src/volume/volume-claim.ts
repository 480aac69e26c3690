import { integer, optional, text, wireSchema, type WireOf } from '../wire/wire-schema.js';

const FIELDS = {
  /** UUID. */
  id: text('ID'),
  namespace: text('Namespace'),
  jobId: text('JobID'),
  taskGroup: text('TaskGroupName'),
  /** The last allocation that was placed on the volume; it may be terminal. */
  allocationId: text('AllocID'),
  volumeId: text('VolumeID'),
  volumeName: text('VolumeName'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
};

/** Reserves a volume for a group that requested it with `sticky`, until the job is purged. */
export const VOLUME_CLAIM_WIRE = wireSchema('VolumeClaim', FIELDS);
export type VolumeClaim = WireOf<typeof VOLUME_CLAIM_WIRE>;

export const STORED_VOLUME_CLAIM_WIRE = wireSchema('StoredVolumeClaim', {
  ...FIELDS,
  /** The allocation name whose data the volume has. Imported claims and those of earlier releases have none. */
  allocationName: optional(text('AllocName')),
});
