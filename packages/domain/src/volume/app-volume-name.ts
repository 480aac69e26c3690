/** `steppe-APP--NAME`, and for newer apps outside of the default namespace a dot and a digest of theirs, or random digits. */
const APP_VOLUME = /^steppe-([a-zA-Z\d-]{1,63})--([a-zA-Z\d][\w-]{0,39})(?:\.[\da-f]{8})?$/;

/** The app of a host volume, and the volume's name in its settings; `undefined` for other volumes. */
export function parseAppVolume(source: string): { readonly app: string; readonly name: string } | undefined {
  const [, app, name] = APP_VOLUME.exec(source) ?? [];
  return app === undefined || name === undefined ? undefined : { app, name };
}
