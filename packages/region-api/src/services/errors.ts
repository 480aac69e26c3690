import { errorFactory, type ErrorTable } from '@steppe/http';

export const SERVICE_ERRORS = {
  SERVICE_UNKNOWN: { status: 404, text: 'service registration not found' },
  SERVICE_NAME_MISSING: { status: 400, text: 'missing service name' },
  SERVICE_ID_MISSING: { status: 400, text: 'missing service id' },
  SERVICE_PATH_INVALID: { status: 400, text: 'invalid URI' },
  SERVICE_CHOICE_INVALID: {
    status: 400,
    text: "failed to choose services: Parameter for choose must be in form '<number>|<key>'",
  },
} as const satisfies ErrorTable;

export const serviceError = errorFactory(SERVICE_ERRORS);
