import type { DataAnswer, DataReplies } from '../../data/data-request.js';

/** The data if it has arrived, otherwise an empty value, so that the template can continue and request more. */
export const knownValue = <K extends keyof DataReplies>(
  answer: DataAnswer<K>,
  empty: DataReplies[K],
): DataReplies[K] => (answer.state === 'known' ? answer.value : empty);
