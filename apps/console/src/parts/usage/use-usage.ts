export interface Usage {
  readonly Used: number | null;
  readonly Reserved: number;
  readonly Total: number | null;
}

export interface CurrentUsage {
  readonly CPU: Usage;
  readonly Memory: Usage;
}

interface JobName {
  readonly ID: string;
  readonly Namespace: string;
}

export const useNodeUsage =
  (_ids: readonly string[]): ((id: string) => CurrentUsage | undefined) =>
  () =>
    undefined;

export const useJobUsage =
  (_jobs: readonly JobName[]): ((job: JobName) => CurrentUsage | undefined) =>
  () =>
    undefined;
