import type { OtherContent } from '@steppe/http';
import { FLAG, INTEGER, named, objectOf, orNull, TEXT } from '@steppe/http/schema';

/** Files and logs, either in frames or as plain text. */
export const FRAMES_OR_TEXT: readonly OtherContent[] = [
  {
    media: 'application/json',
    isStream: true,
    schema: {
      description: 'Part of a file or log. An empty object shows that the sender is still there.',
      ...named(
        'StreamFrame',
        objectOf(
          {},
          {
            Data: { type: 'string', contentEncoding: 'base64' },
            File: TEXT,
            FileEvent: TEXT,
            Offset: INTEGER,
            Time: { type: 'string', format: 'date-time' },
          },
        ),
      ),
    },
  },
  { media: 'text/plain', isStream: true },
];

const BYTES = objectOf({}, { close: FLAG, data: { type: 'string', contentEncoding: 'base64' } });

/** A message from the caller of an exec session. */
export const COMMAND_INPUT = named(
  'ExecStreamingInput',
  objectOf(
    {},
    {
      shown: {
        ...INTEGER,
        description:
          'Total bytes of output that the caller has displayed. If sent, the agent uses it for flow control.',
      },
      stdin: orNull(BYTES),
      tty_size: orNull(objectOf({}, { height: INTEGER, width: INTEGER })),
    },
  ),
);

/** A message to the caller of an exec session. */
export const COMMAND_OUTPUT: OtherContent = {
  media: 'application/json',
  isStream: true,
  schema: named(
    'ExecStreamingOutput',
    objectOf({}, { exited: FLAG, result: objectOf({}, { exit_code: INTEGER }), stderr: BYTES, stdout: BYTES }),
  ),
};
