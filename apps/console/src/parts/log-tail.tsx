interface LogTailProps {
  readonly allocationId: string;
  readonly namespace: string;
  readonly task: string;
  /** Default: 8. */
  readonly lines?: number;
}

export function LogTail(_: LogTailProps) {
  return null;
}
