/** `[BUCKET.]s3[-fips][.dualstack][.REGION].amazonaws.com`, with a dot or a dash before the region. */
const AWS_HOST = /^(?:(.+)\.)?(s3(?:[.-][a-z0-9-]+(?:\.[a-z0-9-]+){0,2})?\.amazonaws\.com(?:\.cn)?)$/;
/** The oldest regions, whose endpoints may be written with a dash. Nomad accepts the dash for all. */
const DASH_REGIONS = /^(?:us-west-[12]|us-gov-west-1|eu-west-1|ap-southeast-[12]|ap-northeast-1|sa-east-1)$/;

/** The region in a host of AWS. */
export const regionOf = (host: string): string | undefined =>
  /^s3(?:-fips)?(?:\.dualstack)?[.-]([a-z]{2,4}(?:-[a-z]+)+-\d+)\./.exec(AWS_HOST.exec(host)?.[2] ?? '')?.[1];

/** The URL at which S3 serves an object, or one version of it. */
export function objectUrl(written: URL, version: string | undefined): URL {
  const url = new URL(written);
  // The signature of a presigned URL covers its spelling.
  if (!isPresigned(url)) {
    // S3 takes a plus in a path for a space.
    url.pathname = url.pathname.replaceAll('+', '%2B');
    useWorkingHost(url);
  }
  if (version) {
    if ((url.searchParams.get('versionId') ?? version) !== version) throw new Error('version and versionId differ');
    url.searchParams.set('versionId', version);
  }
  return url;
}

export const isPresigned = ({ searchParams }: URL): boolean =>
  searchParams.has('X-Amz-Signature') || searchParams.has('Signature');

function useWorkingHost(url: URL): void {
  const [, bucket, endpoint] = AWS_HOST.exec(url.hostname) ?? [];
  const region = regionOf(url.hostname);
  if (endpoint === undefined) return;
  const host =
    region === undefined || DASH_REGIONS.test(region) ? endpoint : endpoint.replace(`s3-${region}`, `s3.${region}`);
  // The certificates of AWS do not cover a bucket with a dot in its name.
  const movesToPath = bucket?.includes('.') === true;
  if (movesToPath) url.pathname = `/${bucket}${url.pathname}`;
  url.hostname = bucket === undefined || movesToPath ? host : `${bucket}.${host}`;
}

/** The name of the bucket is part of the host or the first part of the path. */
export function splitBucket(url: URL): { readonly bucket: URL; readonly key: string } {
  const bucket = new URL('/', url);
  const [first = '', ...rest] = decodeURIComponent(url.pathname.slice(1)).split('/');
  const isInHost = /.\.s3[.-]/.test(url.hostname) && /amazonaws\.com(?:\.cn)?$/.test(url.hostname);
  if (isInHost) return { bucket, key: [first, ...rest].join('/') };
  bucket.pathname = `/${first}/`;
  return { bucket, key: rest.join('/') };
}
