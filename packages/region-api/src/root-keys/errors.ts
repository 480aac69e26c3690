import { errorFactory, type ErrorTable } from '@steppe/http';
import { goQuote } from '@steppe/values';

export const ROOT_KEY_ERRORS = {
  OIDC_DISABLED: { status: 404, text: 'OIDC Discovery endpoint not enabled' },
  PUBLISH_TIME_INVALID: {
    status: 400,
    text: (given: string) => `invalid publish_time: strconv.ParseInt: parsing ${goQuote(given)}: invalid syntax`,
  },
  ROOT_KEY_NOT_FOUND: { status: 404 },
  ROOT_KEY_REFUSED: { status: 400 },
  SIGNING_REFUSED: { status: 403 },
  SIGNING_KEY_MISSING: { status: 500 },
} as const satisfies ErrorTable;

export const rootKeyError = errorFactory(ROOT_KEY_ERRORS);
