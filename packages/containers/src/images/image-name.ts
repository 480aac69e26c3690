import { parseImageName, type ImageName } from '@steppe/domain/internal';
import { startRefused } from '../errors.js';

/** @throws DRIVER_START_REFUSED if it is not the name of an image */
export function imageName(image: string): ImageName {
  const name = parseImageName(image);
  if (name !== undefined) return name;
  throw startRefused(
    `unable to create local docker image ${JSON.stringify(image)}: does not match registry specification`,
  );
}
