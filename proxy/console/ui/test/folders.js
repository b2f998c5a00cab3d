import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { button, fill, open, see, submit, topDialog } from "./browser.js";
import { createBucket, endpoint, keysOf, put, read, rest, s3 } from "./cluster.js";

/** Reads an uncompressed zip file through its central directory. */
function unzip(file) {
  const end = file.length - 22;
  assert.equal(file.readUInt32LE(end), 0x06054b50);
  const members = {};
  for (let at = file.readUInt32LE(end + 16); at < end;) {
    const [size, local] = [file.readUInt32LE(at + 24), file.readUInt32LE(at + 42)];
    const [name, extra] = [file.readUInt16LE(at + 28), file.readUInt16LE(at + 30)];
    const start = local + 30 + name + file.readUInt16LE(local + 28);
    members[file.toString("utf8", at + 46, at + 46 + name)] = file.toString("utf8", start, start + size);
    at += 46 + name + extra;
  }
  return members;
}

const encryption = `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`;

test("a folder is downloaded as a zip, and only if every object may be read", async (t) => {
  await createBucket("album");
  const files = { "trip/café + 1.txt": "plain", "trip/day/large": randomBytes(1 << 19).toString("hex"), "trip/empty": "" };
  for (const [name, content] of Object.entries(files)) await put("album", `2026/${name}`, content);
  await s3("PUT", "/album?encryption=", encryption);
  await put("album", "2026/trip/sealed", (files["trip/sealed"] = randomBytes(1 << 17).toString("hex")));
  await put("album", "2026/work/a", "a");
  await put("album", "2026/work/secret", "secret");
  const Statement = [
    {
      Effect: "Allow",
      Action: "s3:ListBucket",
      Resource: "arn:aws:s3:::album",
      Condition: { StringLike: { "s3:prefix": "2026/*" } },
    },
    { Effect: "Allow", Action: "s3:GetObject", Resource: "arn:aws:s3:::album/*" },
    { Effect: "Deny", Action: "s3:GetObject", Resource: "arn:aws:s3:::album/*/secret" },
  ];
  await rest("PUT", "/policies/album", { Version: "2012-10-17", Statement });
  const user = await rest("POST", "/users", { name: "zoe", policies: ["album"] });

  const page = await open(t, "objects/album?prefix=2026/", { key: { access: user.access_key, secret: user.secret_key } });
  const started = page.waitForEvent("download");
  await button(page, "Download trip/").click();
  const download = await started;
  assert.equal(download.suggestedFilename(), "trip.zip");
  assert.deepEqual(unzip(await readFile(await download.path())), files);
  await button(page, "Download work/").click();
  await see(page, /2026\/work\/secret.*not authorized/);

  // A listing does not show that an object needs the client's key, so this download fails after it has begun.
  const key = randomBytes(32);
  await s3("PUT", "/album/2026/trip/zz", "x", endpoint, {
    "x-amz-server-side-encryption-customer-algorithm": "AES256",
    "x-amz-server-side-encryption-customer-key": key.toString("base64"),
    "x-amz-server-side-encryption-customer-key-md5": createHash("md5").update(key).digest("base64"),
  });
  const failing = page.waitForEvent("download");
  await button(page, "Download trip/").click();
  assert.ok(await (await failing).failure());
});

test("objects and folders are copied and renamed, and nothing is replaced or lost", async (t) => {
  await createBucket("moves");
  await createBucket("copies");
  await put("moves", "a + b.txt", "one", { "x-ais-meta-note": "kept" });
  await put("moves", "taken.txt", "two");
  for (const key of ["old/1", "old/sub/2", "busy/1"]) await put("moves", key, key);
  const page = await open(t, "objects/moves");
  async function refused(fields, message) {
    await fill(page, fields);
    await topDialog(page).locator("button[type=submit]").click();
    await see(topDialog(page), message);
  }

  await button(page, "a + b.txt").click();
  await button(page, "Rename").click();
  await refused({ "New name": "taken.txt" }, "“taken.txt” exists");
  await submit(page, { "New name": "c.txt" });
  await page.getByRole("heading", { name: "c.txt" }).waitFor();
  await see(topDialog(page), "kept");
  await page.keyboard.press("Escape");

  await button(page, "Copy old/").click();
  await submit(page, { "To bucket": "copies", "New name": "saved" });
  assert.deepEqual(await keysOf("copies"), ["saved/1", "saved/sub/2"]);
  await button(page, "Rename old/").click();
  await refused({ "New name": "old/sub" }, "A folder cannot go into itself");
  await refused({ "New name": "busy" }, "“busy/1” exists, so nothing was renamed");
  await page.getByLabel("Skip objects whose new name exists").check();
  await submit(page);
  assert.deepEqual(await keysOf("moves"), ["busy/1", "busy/sub/2", "c.txt", "old/1", "taken.txt"]);
  assert.deepEqual([await read("moves", "busy/1"), await read("moves", "taken.txt")], ["busy/1", "two"]);

  await page.route("**/moves/c.txt", async (route) => {
    if (route.request().method() === "DELETE") await put("moves", "c.txt", "another writer");
    await route.continue();
  });
  await button(page, "Rename c.txt").click();
  await refused({ "New name": "d.txt" }, "It was changed during the copy");
  assert.deepEqual([await read("moves", "c.txt"), await read("moves", "d.txt")], ["another writer", "one"]);
});
