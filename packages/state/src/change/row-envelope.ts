/**
 * Row format of durable engines: `<createIndex>,<modifyIndex>;<value>`. An index of 0 is taken from the storage itself:
 * etcd knows the revisions at which a key was created and last changed.
 */
export interface RowEnvelope {
  readonly createIndex: number;
  readonly modifyIndex: number;
  readonly value: string;
}

export function packRow({ createIndex, modifyIndex, value }: RowEnvelope): string {
  return `${createIndex},${modifyIndex};${value}`;
}

/**
 * A string that {@link packRow} did not write is returned as the value, without indexes, so that its table reports it.
 */
export function unpackRow(text: string): RowEnvelope {
  const end = text.indexOf(';');
  const match = /^(\d{1,16}),(\d{1,16})$/.exec(text.slice(0, end));
  if (end < 0 || match === null) return { createIndex: 0, modifyIndex: 0, value: text };
  return { createIndex: Number(match[1]), modifyIndex: Number(match[2]), value: text.slice(end + 1) };
}
