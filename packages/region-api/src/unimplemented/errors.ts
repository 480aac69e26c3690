import { errorFactory, type ErrorTable } from '@steppe/http';

export const UNIMPLEMENTED_ERRORS = {
  FEATURE_LATER: { status: 501, text: (what: string) => `${what} are not supported` },
  ENTERPRISE_ONLY: { status: 501, text: 'Nomad Enterprise only endpoint' },
  PAUSE_ENTERPRISE_ONLY: { status: 500, level: 'debug', text: 'Enterprise only' },
  PLUGIN_UNKNOWN: { status: 404, text: 'plugin not found' },
} as const satisfies ErrorTable;

export const unimplementedError = errorFactory(UNIMPLEMENTED_ERRORS);
