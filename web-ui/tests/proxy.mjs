// A node behind a reverse proxy, below /licensing. The proxy removes the path and replaces the Host header.
// With NGINX=path it is nginx with the configuration of docs/operate/proxy.md, which does neither.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { reservePorts, responds, start, startNode } from './servers.mjs';

const BASE = '/licensing';

function forward(port, to) {
  const server = createServer((incoming, outgoing) => {
    if (!incoming.url.startsWith(`${BASE}/`)) return outgoing.writeHead(404).end();
    const options = { method: incoming.method, headers: { ...incoming.headers, host: to } };
    const call = request(`http://${to}${incoming.url.slice(BASE.length)}`, options, (answer) =>
      pipeline(answer, outgoing.writeHead(answer.statusCode, answer.headers), () => {}),
    );
    incoming.pipe(call).on('error', () => outgoing.destroy());
  }).listen(port, '127.0.0.1');
  return () => server.close().closeAllConnections();
}

function nginx(port, to, dir) {
  const manual = readFileSync(new URL('../../docs/operate/proxy.md', import.meta.url), 'utf8');
  const location = /```nginx\n(.*?)```/s.exec(manual)[1].replace('127.0.0.1:4600', to);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const http = `access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port}; ${location} }`;
  writeFileSync(
    join(dir, 'nginx.conf'),
    `user ${userInfo().username}; daemon off; master_process off; pid pid; events {} http { ${http} }`,
  );
  return start(process.env.NGINX, ['-p', dir, '-c', 'nginx.conf', '-e', 'stderr']);
}

/** Starts a node and its proxy. */
export async function behindProxy(after) {
  const [port] = await reservePorts(after);
  const node = await startNode(after, `http://127.0.0.1:${port}${BASE}`);
  after((process.env.NGINX ? nginx : forward)(port, new URL(node.direct).host, node.dir));
  await responds(`${node.url}/`);
  return node;
}
