// Makes the calls of minio-js, and prints each name and outcome: calls.cjs ADDRESS ACCESS_KEY SECRET_KEY BUCKET.
const { Readable } = require("node:stream");
const { text } = require("node:stream/consumers");
const minio = require("minio");
const { AssumeRoleProvider } = require("minio/dist/main/AssumeRoleProvider.js");

const [address, accessKey, secretKey, plain] = process.argv.slice(2);
const locked = plain + "-locked";
const settings = plain + "-settings";
const [endPoint, port] = address.split(":");
const server = { endPoint, port: +port, useSSL: false, partSize: 5 << 20, retryOptions: { maximumRetryCount: 8 } };
const c = new minio.Client({ ...server, accessKey, secretKey });

// The outcome is what effect makes of the result, or the server's error code.
async function call(name, act, effect = () => "ok") {
  let outcome;
  try {
    outcome = await effect(await act());
  } catch (e) {
    if (e instanceof TypeError) throw e;
    outcome = e.code ?? "fails";
  }
  console.log(`${name}\t${typeof outcome === "string" ? outcome : JSON.stringify(outcome)}`);
}

const itself = (result) => result;
const names = async (stream) => (await stream.toArray()).map((o) => o.name ?? o.key ?? o.prefix).sort();
const keys = (prefix) => names(c.listObjectsV2(plain, prefix, true));
const source = (key) => new minio.CopySourceOptions({ Bucket: plain, Object: key });
const destination = (key) => new minio.CopyDestinationOptions({ Bucket: plain, Object: key });

async function describe(key, bucket = plain) {
  const o = await c.statObject(bucket, key);
  return [o.size, o.etag, o.metaData.colour, o.metaData["content-type"]];
}

async function objects() {
  await call("putObject", () => c.putObject(plain, "team/a", "hello", 5, { colour: "red", "Content-Type": "a/b" }), () => describe("team/a"));
  await call("putObject elsewhere", () => c.putObject(plain, "other/a", "hello"));
  await call("putObject without a type", () => c.putObject(plain, "team/untyped", ""), () => describe("team/untyped"));
  await call("putObject of a stream", () => c.putObject(plain, "team/big", Readable.from([Buffer.alloc(6 << 20)])), () => describe("team/big"));
  await call("getObject", () => c.getObject(plain, "team/a"), text);
  await call("getPartialObject", () => c.getPartialObject(plain, "team/a", 1, 3), text);
  await call("getObject of a missing key", () => c.getObject(plain, "team/none"));
  await call("statObject of a missing key", () => describe("team/none"));
  await call("copyObject", () => c.copyObject(source("team/a"), destination("team/l/a b")), () => describe("team/l/a b"));
  await call("copyObject by path", () => c.copyObject(plain, "team/l/c+d", `/${plain}/team/l/a b`), () => describe("team/l/c+d"));
  await call("copyObject of a plus", () => c.copyObject(source("team/l/c+d"), destination("team/plus")));
  await call("composeObject", () => c.composeObject(destination("team/l/d/both"), [source("team/big"), source("team/a")]), () => describe("team/l/d/both"));
  await call("listObjects", () => c.listObjects(plain, "team/l/"), names);
  await call("listObjects with versions", () => c.listObjects(plain, "team/l/", true, { IncludeVersion: true }), names);
  await call("listObjectsV2WithMetadata", () => c.extensions.listObjectsV2WithMetadata(plain, "team/a").toArray(), ([o]) => JSON.stringify(o.metadata).includes("red"));
  await c.initiateNewMultipartUpload(plain, "team/open", {});
  await call("listIncompleteUploads", () => c.listIncompleteUploads(plain, "team/open", true), names);
  await call("removeIncompleteUpload", () => c.removeIncompleteUpload(plain, "team/open"), () => c.findUploadId(plain, "team/open"));
  await call("setObjectTagging", () => c.setObjectTagging(plain, "team/a", { kind: "a b" }), () => c.getObjectTagging(plain, "team/a"));
  await call("removeObjectTagging", () => c.removeObjectTagging(plain, "team/a"), () => c.getObjectTagging(plain, "team/a"));
  await call("presignedGetObject", async () => fetch(await c.presignedGetObject(plain, "team/a")), (reply) => reply.text());
  await call("removeObject", () => c.removeObject(plain, "team/l/a b"), () => keys("team/l/"));
  await call("removeObjects", () => c.removeObjects(plain, ["team/l/c+d", { name: "team/l/d/both" }]), () => keys("team/l/"));
  await call("removeObject with forceDelete", () => c.removeObject(plain, "team/big", { forceDelete: true }));
  const credentialsProvider = new AssumeRoleProvider({ stsEndpoint: "http://" + address, accessKey, secretKey });
  await call("AssumeRoleProvider", () => new minio.Client({ ...server, credentialsProvider }).getObject(plain, "team/a"), text);
}

async function locks() {
  const { versionId } = await c.putObject(locked, "team/a", "hello");
  const retainUntilDate = "2100-01-01T00:00:00.000Z";
  await call("putObjectRetention", () => c.putObjectRetention(locked, "team/a", { mode: "GOVERNANCE", retainUntilDate, versionId }),
    async () => Date.parse((await c.getObjectRetention(locked, "team/a")).retainUntilDate));
  await call("setObjectLegalHold", () => c.setObjectLegalHold(locked, "team/a", { status: "OFF" }), () => c.getObjectLegalHold(locked, "team/a"));
  await call("removeObject past the lock", () => c.removeObject(locked, "team/a", { versionId, governanceBypass: true }), () => describe("team/a", locked));
  await call("setObjectLockConfig", () => c.setObjectLockConfig(locked, { mode: "GOVERNANCE", unit: "Days", validity: 2 }), () => c.getObjectLockConfig(locked));
}

async function bucketSettings() {
  await call("bucketExists", () => c.bucketExists(plain), itself);
  await call("makeBucket", () => c.makeBucket(plain + "-new", "eu-west-1", { ObjectLocking: true }), () => c.removeBucket(plain + "-new"));
  await call("setBucketTagging", () => c.setBucketTagging(settings, { kind: "a" }), () => c.getBucketTagging(settings));
  await call("setBucketVersioning", () => c.setBucketVersioning(settings, { Status: "Enabled", ExcludeFolders: false }), () => c.getBucketVersioning(settings));
  await call("setBucketEncryption", () => c.setBucketEncryption(settings));
  await call("setBucketLifecycle", () => c.setBucketLifecycle(settings, { Rule: [{ ID: "old", Status: "Enabled", Expiration: { Days: 9 } }] }),
    async () => (await c.getBucketLifecycle(settings)).Rule.Expiration);
  await call("setBucketPolicy to none", () => c.setBucketPolicy(settings, ""));
  for (const name of ["removeBucketTagging", "removeBucketEncryption", "removeBucketLifecycle", "removeAllBucketNotification", "getBucketNotification", "removeBucketReplication"]) {
    await call(name, () => c[name](settings), (result) => result ?? "ok");
  }
}

// minio-js leaves some replies unread, and their connections would keep the process alive.
objects().then(locks).then(bucketSettings).then(() => process.stdout.write("", () => process.exit()));
