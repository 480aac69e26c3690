/** The `NAME` of the network mode `cni/NAME`; `undefined` for other modes. */
export const cniNetworkName = (mode = ''): string | undefined => /^cni\/(.+)$/s.exec(mode)?.[1];
