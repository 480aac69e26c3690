import { fields, list, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';

export interface VolumeKey {
  readonly namespace: string;
  readonly volumeId: string;
}

const USE = fields({ allocId: v.string(), readOnly: v.boolean(), accessMode: v.string(), attachmentMode: v.string() });
/** How an allocation uses a volume. Each use has its own target path. */
export interface Use extends Infer<typeof USE> {}

/** Written before the first call for a use, and kept until that has been undone. It has no secrets or mount flags. */
export const VOLUME_RECORD = fields({
  namespace: v.string(),
  volumeId: v.string(),
  pluginId: v.string(),
  externalId: v.string(),
  fsType: v.string(),
  usesStaging: v.boolean(),
  /** A short hash of the options that it was staged with. */
  stagedWith: v.optional(v.string()),
  /** Never empty. Without `isPublished`, it is unknown how far the plugin has come. */
  uses: list(fields({ ...USE.entries, isPublished: v.boolean() })),
});
export interface VolumeRecord extends Infer<typeof VOLUME_RECORD> {}

export const isSameUse = (a: Use, b: Use): boolean =>
  a.allocId === b.allocId &&
  a.readOnly === b.readOnly &&
  a.accessMode === b.accessMode &&
  a.attachmentMode === b.attachmentMode;
