import { SteppeError } from '@steppe/values';

export interface ErrorRow {
  readonly status: number;
  /**
   * The log level if the status is 500 or more: `debug` for a caller's mistake, `warn` for a condition that passes or is
   * logged where it occurs. By default, the failure is logged as an error of the agent.
   */
  readonly level?: 'debug' | 'warn';
  /** Absent for errors that another package throws with its own message. */
  readonly text?: string | ((...values: never[]) => string);
}

/** Contribution point: HTTP statuses and texts by error code. */
export type ErrorTable = Readonly<Record<string, ErrorRow>>;

/** An error with an HTTP status. */
export type StatusError<Code extends string = string> = SteppeError<{ readonly code: Code; readonly status: number }>;

type CodeWithText<Table> = { [Code in keyof Table]: Table[Code] extends { text: unknown } ? Code : never }[keyof Table];
type ValuesOf<Row> = Row extends { text: (...values: infer Values) => string } ? Values : [];

export type ErrorFactory<Table extends ErrorTable> = <Code extends CodeWithText<Table> & string>(
  code: Code,
  ...values: ValuesOf<Table[Code]>
) => StatusError<Code>;

/** Returns a function that creates the errors of a table and fills values into their texts. */
export function errorFactory<Table extends ErrorTable>(table: Table): ErrorFactory<Table> {
  return (code, ...values) => {
    const row: ErrorRow | undefined = table[code];
    if (row === undefined)
      throw new TypeError(`unknown error code "${code}"; errorFactory(table) creates errors of your own`);
    const { status, text = code } = row;
    return new SteppeError({ code, status }, typeof text === 'string' ? text : text(...(values as never[])));
  };
}

export const inMib = (bytes: number): string => `${Math.floor(bytes / 1_048_576)} MiB`;
