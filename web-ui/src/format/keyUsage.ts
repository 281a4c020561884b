// Ready-made lines that take a seat with a license key.

export const ROOT_FILE = 'vendor-root.json';

export interface KeyUsage {
  name: string;
  /** What the lines do, and what they need. */
  about: string;
  code: string;
}

/** `urls` are the addresses of the nodes. Clients use the next one if a node fails. */
export function keyUsages(key: string, urls: string[]): KeyUsage[] {
  const all = urls.join(',');
  const trust = (how: string) =>
    all.includes('https:')
      ? ` If the server has no public TLS certificate, get cluster-ca.pem from a node and ${how}.`
      : '';
  return [
    {
      name: 'Python',
      about: `Holds a seat while the block runs. Ship ${ROOT_FILE} with your application.${trust('add ca_file="cluster-ca.pem"')}`,
      code: `import usher_client

with usher_client.seat(
    "${key}",
    url="${all}",
    root="${ROOT_FILE}",
) as seat:
    print("The seat is held.")`,
    },
    {
      name: 'Any program',
      about: `Runs a command while holding a seat.${trust('set USHER_CACERT to its path')}`,
      code: `export USHER_URL='${all}'
export USHER_LICENSE_KEY='${key}'
usher run -- ./your-application`,
    },
    {
      name: 'curl',
      about: `Takes one seat, to test the key. It is free again after a few minutes.${trust('add --cacert cluster-ca.pem')}`,
      code: `curl '${urls[0]}/api/v1/licenses/acquire' \\
  -H 'content-type: application/json' \\
  -d '{"license_key": "${key}", "hardware_id": "test-machine"}'`,
    },
  ];
}
