import { DYNAMIC_VOLUME_WIRE, VOLUME_CLAIM_WIRE } from '@steppe/domain/internal';
import {
  accepted,
  called,
  INTEGER,
  listOf,
  named,
  objectOf,
  oneOf,
  TEXT,
  withFields,
  withoutFields,
  written,
} from '@steppe/http/schema';
import { ALLOCATION_STUB } from '../allocations/schemas.js';

const STATE = { State: oneOf('pending', 'ready', 'unavailable') };

/** A volume in lists. */
export const VOLUME_STUB = written(DYNAMIC_VOLUME_WIRE, (schema) =>
  withFields('HostVolumeStub', STATE)(withoutFields('', 'Constraints', 'Parameters', 'RequestedCapabilities')(schema)),
);

/** A volume; `Allocations` is present only when a single one is read. */
export const VOLUME = written(
  DYNAMIC_VOLUME_WIRE,
  withFields('HostVolume', STATE, { Allocations: listOf(ALLOCATION_STUB) }),
);

export const VOLUME_REQUEST = named(
  'HostVolumeRequest',
  objectOf({ Volume: accepted(DYNAMIC_VOLUME_WIRE, called('HostVolumeInput', 'Name')) }),
);

export const VOLUME_WRITTEN = named(
  'HostVolumeCreateResponse',
  objectOf({ Index: INTEGER, Volume: VOLUME, Warnings: TEXT }),
);

export const VOLUME_CLAIM = written(VOLUME_CLAIM_WIRE, called('TaskGroupHostVolumeClaim'));
