import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import type { Live } from '../../data/live-query.js';
import { Shown } from '../shown.js';

/** The object of a form. Both members are absent for a new one. */
export interface Opened<T> {
  /** The object as it is now, or as it was last. */
  readonly from?: T;
  readonly isDeleted?: boolean;
}

interface EditedProps<T> {
  readonly live: Live<T>;
  readonly children: (opened: Required<Opened<T>>) => ComponentChildren;
}

/** Shows the form for a live object, and keeps it open if the object is deleted. Give it the object's name as its key. */
export function Edited<T>({ live, children }: EditedProps<T>) {
  const last = useRef<T>();
  last.current = live.value ?? last.current;
  const isDeleted = live.status === 404 && last.current !== undefined;
  return <Shown live={isDeleted ? { value: last.current } : live}>{(from) => children({ from, isDeleted })}</Shown>;
}
