import { eventually } from '@steppe/testing';
import { ADDRESSES, type PageReader } from '../docs/page-reader.js';

const ADDRESS = ADDRESSES.workstation;
const identity = (name: string, actions: readonly string[]): object => ({
  name,
  credentials: [{ accessKey: name, secretKey: `secret-of-the-${name}` }],
  actions,
});

export const REPOSITORY = `s3:http://${ADDRESS}:8333/backups/steppe`;
export const credentialsOf = (name: 'writer' | 'reader'): string =>
  `AWS_ACCESS_KEY_ID=${name} AWS_SECRET_ACCESS_KEY=secret-of-the-${name}`;

/** Runs SeaweedFS on the workstation, because hosts cannot reach `S3Server`. It ends with that host. */
export async function startS3(reader: PageReader): Promise<void> {
  const identities = [identity('writer', ['Admin']), identity('reader', ['Read', 'List'])];
  await reader.on(
    'workstation',
    `mkdir /run/s3; echo '${JSON.stringify({ identities })}' > /run/s3.json
    setsid weed server -dir=/run/s3 -ip=${ADDRESS} -master.peers=none -master.telemetry=false \\
      -master.volumeSizeLimitMB=256 -volume.max=100 -volume.minFreeSpace=0 -s3 -s3.config=/run/s3.json -s3.port.iceberg=0 \\
      -s3.localSocket=/run/s3.sock -filer.localSocket=/run/filer.sock > /run/s3.log 2>&1 < /dev/null &`,
  );
  // The first file creates the bucket.
  const ready = `curl -sfT /run/s3.log http://${ADDRESS}:8888/buckets/backups/ready && curl -s http://${ADDRESS}:8333`;
  await eventually(() => reader.on('workstation', `env sh -c '${ready}'`));
}
