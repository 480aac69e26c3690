import { isUtf8 } from 'node:buffer';
import { CSI_SNAPSHOTS_WIRE, CSI_VOLUME_SPEC_WIRE, CSI_VOLUMES_WIRE } from '@steppe/domain/csi/internal';
import type { ApiRequest } from '@steppe/http';
import { wireBody } from '@steppe/http/internal';
import { accepted, called, listOf, named, objectOf } from '@steppe/http/schema';
import { csiError } from './errors.js';

export const VOLUMES_BODY = wireBody(
  named('CSIVolumeRequest', objectOf({ Volumes: listOf(accepted(CSI_VOLUME_SPEC_WIRE, called('CSIVolumeInput'))) })),
  CSI_VOLUMES_WIRE,
);

export const SNAPSHOTS_BODY = wireBody(
  accepted(CSI_SNAPSHOTS_WIRE, called('CSISnapshotRequest', 'Snapshots')),
  CSI_SNAPSHOTS_WIRE,
);

/** Parses `X-Nomad-CSI-Secrets: key=value,key=value`. @throws CSI_REQUEST_INVALID, without quoting the header */
export function headerSecrets(request: Pick<ApiRequest, 'header'>): Readonly<Record<string, string>> {
  // Node.js decodes headers as Latin-1, but Go clients send UTF-8.
  const raw = request.header('x-nomad-csi-secrets');
  const bytes = Buffer.from(raw, 'latin1');
  const pairs = (isUtf8(bytes) ? bytes.toString() : raw).split(',').filter((pair) => pair !== '');
  return Object.fromEntries(
    pairs.map((pair) => {
      const at = pair.indexOf('=');
      if (at < 1) throw csiError('CSI_REQUEST_INVALID', 'X-Nomad-CSI-Secrets must have the form key=value,key=value');
      return [pair.slice(0, at).trim(), pair.slice(at + 1)];
    }),
  );
}
