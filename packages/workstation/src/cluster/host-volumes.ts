import type { ApiClient, HostVolume } from '@steppe/api';

/** Waits until the volume is no longer pending. */
export async function untilReady(client: ApiClient, { ID, Namespace }: HostVolume): Promise<void> {
  for (let index: number | undefined; ; ) {
    const page = await client.page('/v1/volume/host/{id}', {
      id: ID,
      namespace: Namespace,
      ...(index === undefined ? {} : { index, wait: '10s' }),
    });
    if (page.value.State !== 'pending') return;
    ({ index } = page);
  }
}
