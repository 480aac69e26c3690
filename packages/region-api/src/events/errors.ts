import { errorFactory, type ErrorTable } from '@steppe/http';

export const EVENT_ERRORS = {
  EVENT_BROKER_DISABLED: { status: 400, text: 'there are no events: server.enable_event_broker is false' },
  EVENT_TOPIC_INVALID: { status: 400, text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const eventError = errorFactory(EVENT_ERRORS);
