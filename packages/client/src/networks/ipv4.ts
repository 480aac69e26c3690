const toNumber = (address: string): number =>
  address.split('.').reduce((number, part) => number * 256 + Number(part), 0);

export const toAddress = (number: number): string =>
  [24, 16, 8, 0].map((shift) => Math.floor(number / 2 ** shift) % 256).join('.');

/** The first and the last address of a subnet, or of a single address. */
export function rangeOf(subnet: string): readonly [first: number, last: number] {
  const [address = '', bits = '32'] = subnet.split('/');
  const size = 2 ** (32 - Number(bits));
  const first = Math.floor(toNumber(address) / size) * size;
  return [first, first + size - 1];
}

/** A locally administered MAC address. ARP caches stay right when the IP address passes to a new interface. */
export const macOf = (address: string): string =>
  ['02', '53', ...address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))].join(':');
