// The page with a made-up cluster behind it, for work on the page: npm run dev. GET /mock/NAME chooses healthy, degraded, down, silent or login.
import { createServer } from 'node:http';
import { extname } from 'node:path';
import { bundle } from '../build.mjs';
import { answer, choose, watch } from './cluster.mjs';

const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
let files = await bundle({ minify: false });

async function handle(request, response) {
  const url = new URL(request.url, 'http://localhost');
  response.setHeader('Content-Security-Policy', POLICY);
  if (url.pathname.startsWith('/mock/')) {
    choose(url.pathname.slice(6));
    response.end('Chosen.\n');
  } else if (url.pathname === '/console/api/watch') {
    response.writeHead(200, { 'Content-Type': 'text/event-stream' });
    request.on(
      'close',
      watch(url.searchParams.get('prefix'), (change) => response.write(`event: change\ndata: ${JSON.stringify(change)}\n\n`)),
    );
  } else if (url.pathname.startsWith('/console/api/')) {
    const chunks = [];
    for await (const chunk of request) {
      chunks.push(chunk);
    }
    const body = chunks.length > 0 ? JSON.parse(Buffer.concat(chunks).toString()) : null;
    const { status, json } = answer(request.method, url.pathname.slice(13), url.searchParams, body);
    if (status === 0) {
      request.socket.destroy();
      return;
    }
    response.writeHead(status, { 'Content-Type': 'application/json' });
    response.end(json === undefined ? undefined : JSON.stringify(json));
  } else {
    const name = url.pathname.startsWith('/console/assets/') ? url.pathname.slice(9) : 'index.html';
    if (name === 'index.html') {
      files = await bundle({ minify: false });
    }
    response.writeHead(files.has(name) ? 200 : 404, { 'Content-Type': TYPES[extname(name)] });
    response.end(files.get(name));
  }
}

const server = createServer((request, response) => {
  handle(request, response).catch((error) => {
    console.error(error);
    response.writeHead(500).end('{}');
  });
});
server.listen(Number(process.env.PORT ?? 8379), '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}/console`));
