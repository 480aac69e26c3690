import type { CsiCapability } from '@steppe/domain/csi/internal';
import { ACCESS_MODES } from './enums.js';
import type { WireCapability } from './methods.js';

export function wireCapability({ accessMode, attachmentMode, fsType, mountFlags }: CsiCapability): WireCapability {
  const isBlock = attachmentMode === 'block-device';
  return {
    block: isBlock ? {} : undefined,
    mount: isBlock ? undefined : { fsType, mountFlags },
    accessMode: { value: Math.max(ACCESS_MODES.indexOf(accessMode), 0) },
  };
}
