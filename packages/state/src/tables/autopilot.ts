import { AUTOPILOT_CONFIGURATION_WIRE, type AutopilotConfiguration } from '@steppe/domain/internal';
import { defineTable } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';

/** A single row with the key {@link AUTOPILOT_CONFIGURATION_KEY}; the defaults apply if it is missing. */
export const AUTOPILOT_CONFIGURATION = defineTable<AutopilotConfiguration>({
  name: 'autopilot_configuration',
  isBuiltIn: true,
  key: () => AUTOPILOT_CONFIGURATION_KEY,
  codec: schemaCodec(AUTOPILOT_CONFIGURATION_WIRE, 'AutopilotConfig'),
});
export const AUTOPILOT_CONFIGURATION_KEY = 'autopilot';
