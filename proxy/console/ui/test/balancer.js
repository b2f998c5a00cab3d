// A load balancer that ends TLS, and gives each request to the next node that accepts a connection.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { createServer } from "node:https";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import { nodes } from "./cluster.js";

/** Returns its origin. The certificate is self-signed. */
export async function startBalancer(t) {
  const options = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ais.test -keyout - -out -";
  const pem = (await promisify(execFile)("openssl", options.split(" "))).stdout;
  let turn = 0;
  const server = createServer({ key: pem, cert: pem }, async (incoming, outgoing) => {
    const body = await buffer(incoming).catch(() => undefined);
    const first = turn++;
    for (let i = 0; body && i < nodes.length; i++) {
      const { method, headers, url: path } = incoming;
      const port = nodes[(first + i) % nodes.length].ports.public;
      try {
        const [reply] = await once(
          request({ host: "127.0.0.1", port, method, path, headers, agent: false }).end(body),
          "response",
        );
        reply.on("error", () => outgoing.destroy());
        return reply.pipe(outgoing.writeHead(reply.statusCode, reply.rawHeaders));
      } catch (error) {
        if (error.code !== "ECONNREFUSED") break; // the node may have acted
      }
    }
    outgoing.writeHead(502).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return `https://ais.test:${server.address().port}`;
}
