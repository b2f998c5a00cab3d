// The cluster under test: a new `ais dev --iscsi` with three nodes, in the directory AIS_DEV_DIR, and the binary AIS_BIN.
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";

export const dir = process.env.AIS_DEV_DIR;
if (!dir) throw new Error("Run these tests with `go test -run TestConsole ./test/integration`.");

const variables = readFileSync(join(dir, "env"), "utf8").matchAll(/^export (\w+)='(.*)'$/gm);
const env = Object.fromEntries([...variables].map(([, name, value]) => [name, value]));

export const endpoint = env.AIS_ENDPOINT;
export const root = { access: env.AIS_ACCESS_KEY, secret: env.AIS_SECRET_KEY };
export const { nodes } = JSON.parse(readFileSync(join(dir, "cluster.json"), "utf8"));

/** Only a hang takes this long. */
export const patienceMs = 120_000;

/** Runs the ais command as root, which checks the console's work independently of its code. */
export async function ais(args, input = "") {
  const running = promisify(execFile)(process.env.AIS_BIN, args, { env, encoding: "latin1", maxBuffer: 1 << 28 });
  running.child.stdin.on("error", () => {}).end(input); // most commands exit without reading it
  return (await running).stdout;
}

let token;

/** Sends a request as root with curl, which signs it. */
export async function s3(method, path, body, origin = endpoint, headers = {}) {
  const args = [
    "-fsS",
    "--retry",
    "60",
    "--retry-delay",
    "1",
    "--noproxy",
    "*",
    "--aws-sigv4",
    "aws:amz:us-east-1:s3",
    "--user",
    `${root.access}:${root.secret}`,
  ];
  args.push("-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-X", method, ...(body ? ["--data-binary", body] : []));
  args.push(...Object.entries(headers).flatMap(([name, value]) => ["-H", `${name}: ${value}`]));
  return (await promisify(execFile)("curl", [...args, origin + path])).stdout;
}

export async function rest(method, path, body, headers) {
  token ??= JSON.parse(await s3("POST", "/v1/tokens")).token;
  const response = await fetch(`${endpoint}/v1${path}`, {
    method,
    headers: { authorization: `Bearer ${token}`, ...headers },
    body: typeof body === "object" ? JSON.stringify(body) : body,
  });
  const text = await response.text();
  if (response.status === 503) return setTimeout(500).then(() => rest(method, path, body, headers)); // a busy machine starved a node
  if (!response.ok) throw new Error(`${method} ${path}: ${text}`);
  return response.headers.get("content-type")?.startsWith("application/json") ? JSON.parse(text) : text;
}

// With the defaults, a busy machine makes healthy nodes and disks drop out.
await rest("PATCH", "/config", { "cluster.lease": "12s", "mountpath.probe": "1h", "mountpath.slow": 0 });

const objectPath = (bucket, key) => `/objects/${bucket}/${encodeURIComponent(key)}?redirect=false`;

export const put = (bucket, key, body, headers) => rest("PUT", objectPath(bucket, key), body, headers);
export const read = (bucket, key) => rest("GET", objectPath(bucket, key));
export const keysOf = async (bucket) => (await rest("GET", `/buckets/${bucket}/objects`)).objects.map(({ name }) => name);

export async function createBucket(name, properties) {
  await rest("POST", "/buckets", { name });
  if (properties) await rest("PATCH", `/buckets/${name}`, properties);
}

/** Repeats a check until it no longer throws. */
export async function eventually(check) {
  for (const deadline = Date.now() + patienceMs; ; await setTimeout(200)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

// With the default of three copies, a node that leaves these three would have nothing to hand over.
await rest("PATCH", "/config", { "bucket.policy": "copies=2" });
