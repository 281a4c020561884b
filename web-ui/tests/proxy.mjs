// A node behind a reverse proxy, below /licensing. The proxy removes the path and replaces the Host header.
// With NGINX=path it is nginx with the configuration of docs/proxy.md, which does neither.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Demo } from './demo.mjs';

const BASE = '/licensing';

async function freePorts(length) {
  const servers = Array.from({ length }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** Starts a program, and returns the function that stops it. */
function start(program, args) {
  const child = spawn(program, args, {
    env: { USHER_LOG: 'error', PATH: process.env.PATH },
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const ended = once(child, 'exit');
  return () => child.kill() && ended;
}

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
  const manual = readFileSync(new URL('../../docs/proxy.md', import.meta.url), 'utf8');
  const location = /```nginx\n(.*?)```/s.exec(manual)[1].replace('127.0.0.1:4600', to);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const http = `access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${port}; ${location} }`;
  writeFileSync(
    join(dir, 'nginx.conf'),
    `user ${userInfo().username}; daemon off; master_process off; pid pid; events {} http { ${http} }`,
  );
  return start(process.env.NGINX, ['-p', dir, '-c', 'nginx.conf', '-e', 'stderr']);
}

/** Returns the node with the calls of a demo. `after` registers what stops it. */
export async function behindProxy(usher, after) {
  const dir = mkdtempSync(join(tmpdir(), 'usher-proxy-'));
  after(() => rmSync(dir, { recursive: true, force: true }));
  const [port, ...own] = await freePorts(4);
  const [api, peer, ops] = own.map((port) => `127.0.0.1:${port}`);
  const url = `http://127.0.0.1:${port}${BASE}`;
  const env = { PATH: process.env.PATH, USHER_URL: url, USHER_STATE_DIR: join(dir, 'state') };
  const run = async (...args) => (await promisify(execFile)(usher, args, { env })).stdout;
  const flags = `--set api.tls=off --api-advertise ${url} --api-listen ${api} --peer-listen ${peer} --ops-listen ${ops}`;
  const node = ['--data', join(dir, 'data'), ...flags.split(' ')];
  const { admin_token: token, setup_link: setUpLink } = JSON.parse(await run('init', ...node, '-o', 'json'));
  env.USHER_TOKEN = token;
  after(start(usher, ['server', ...node]));
  after((process.env.NGINX ? nginx : forward)(port, api, dir));
  const isUp = (address) =>
    fetch(address).then(
      ({ ok }) => ok,
      () => false,
    );
  for (const deadline = Date.now() + 30_000; !((await isUp(`http://${ops}/readyz`)) && (await isUp(`${url}/`))); ) {
    if (Date.now() > deadline) throw new Error('the node or its proxy did not start');
    await setTimeout(50);
  }
  const root = join(dir, 'data', 'vendor-root.json');
  return {
    __proto__: Demo.prototype,
    url,
    nodes: [{ api: url }],
    direct: `http://${api}`,
    token,
    setUpLink,
    root,
    dir,
    run,
    sessions: [],
  };
}
