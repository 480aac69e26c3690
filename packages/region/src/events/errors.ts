export const EVENT_ERROR_TEXTS = {
  READER_STALLED: (seconds: number) => `stream stalled: the client has read nothing for ${seconds} seconds`,
} as const;
