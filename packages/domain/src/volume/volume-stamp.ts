/** Tells two states of a node's volumes apart: a write raises the highest index, and a deletion lowers the number. */
export const volumeStampOf = (volumes: readonly { readonly modifyIndex: number }[]): string =>
  `${volumes.length}@${volumes.reduce((newest, { modifyIndex }) => Math.max(newest, modifyIndex), 0)}`;
