import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { atBothWidths, button, fits, open, refused, region, resized, see, submit, topDialog, visit } from "./browser.js";
import { ais, createBucket, endpoint, keysOf, put, read, rest, s3 } from "./cluster.js";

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
  await put("album", "2026/odd/...", "dots");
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
  await button(page, "Download odd/").click();
  await see(page, "The zip file percent-encodes 1 name");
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

  await button(page, "a + b.txt").click();
  await button(page, "Rename").click();
  await refused(page, { "New name": "taken.txt" }, "“taken.txt” exists");
  await refused(page, { "New name": "/" }, "Choose another name");
  await refused(page, { "New name": "../c.txt" }, "No part of a name can be");
  await submit(page, { "New name": "c.txt" });
  await page.getByRole("heading", { name: "c.txt" }).waitFor();
  await see(topDialog(page), "kept");
  await page.keyboard.press("Escape");

  await button(page, "Copy old/").click();
  await submit(page, { "To bucket": "copies", "New name": "saved" });
  assert.deepEqual(await keysOf("copies"), ["saved/1", "saved/sub/2"]);
  await button(page, "Rename old/").click();
  await refused(page, { "New name": "old/sub" }, "A folder cannot go into itself");
  await refused(page, { "New name": "busy" }, "“busy/” exists, so nothing was renamed");
  await page.getByLabel("Merge with an existing folder").check();
  await refused(page, {}, /The job renamed 1 object, but not all.*"busy\/1" exists/);
  await button(page, "Cancel").click();
  assert.deepEqual(await keysOf("moves"), ["busy/1", "busy/sub/2", "c.txt", "old/1", "taken.txt"]);
  assert.deepEqual([await read("moves", "busy/1"), await read("moves", "taken.txt")], ["busy/1", "two"]);

  await page.route("**/moves/c.txt", async (route) => {
    if (route.request().method() === "DELETE") await put("moves", "c.txt", "another writer");
    await route.continue();
  });
  await button(page, "Rename c.txt").click();
  await refused(page, { "New name": "d.txt" }, "It was changed during the copy");
  assert.deepEqual([await read("moves", "c.txt"), await read("moves", "d.txt")], ["another writer", "one"]);
  await button(page, "Cancel").click();

  // Another client deletes what the page still shows.
  await page.getByLabel("Select d.txt").check();
  for (const key of ["d.txt", "old/1"]) await rest("DELETE", `/objects/moves/${key}?redirect=false`);
  await button(page, "Delete 1 selected").click();
  await page.route("**/v1/buckets/moves/objects?*delimiter*", () => {}); // the list is not brought up to date
  await submit(page, {}, "d.txt");
  await see(page, "Deleted 0 objects. 1 object had already been deleted.");
  for (const key of ["d.txt", "old/"]) {
    await button(page, `Rename ${key}`).click();
    await refused(page, { "New name": "other" }, `“${key}” no longer exists.`);
    await button(page, "Cancel").click();
  }

  await put("moves", "busy/", "");
  await button(page, "Rename busy/").click();
  await submit(page, { "New name": "/" });
  assert.deepEqual(await keysOf("moves"), ["1", "c.txt", "sub/2", "taken.txt"]);
});

atBothWidths("large selections are jobs with the user's permissions", async (t, options, width) => {
  const name = `bulk-${width}`;
  await createBucket(name);
  const logs = Array.from({ length: 110 }, (_, i) => `log-${i}`);
  await Promise.all([...logs, "log-kept", "old/1", "old/sub/2"].map((key) => put(name, key, "x")));
  const Statement = [
    { Effect: "Allow", Action: "s3:*", Resource: [`arn:aws:s3:::${name}`, `arn:aws:s3:::${name}/*`] },
    { Effect: "Deny", Action: "s3:DeleteObject", Resource: `arn:aws:s3:::${name}/*kept` },
  ];
  await rest("PUT", `/policies/${name}`, { Version: "2012-10-17", Statement });
  const user = await rest("POST", "/users", { name, policies: [name] });
  const page = await open(t, `objects/${name}?search=log-`, {
    ...options,
    key: { access: user.access_key, secret: user.secret_key },
  });
  await button(page, "Folder sizes").click();
  await see(page, "111 objects, 111 B in the matches");
  await button(page, "Delete all matches").click();
  await see(topDialog(page), "The search matches 111 objects, 111 B.");
  await refused(page, { [`Type “${name}” to confirm`]: name }, /The job deleted 110 objects, but not all.*log-kept/);
  await fits(page, "matches");

  await visit(page, `objects/${name}`);
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/v1/xactions/*", (route) => released.then(() => route.continue()));
  await button(page, "Rename old/").click();
  await topDialog(page).getByLabel("New name", { exact: true }).fill("new/");
  await button(topDialog(page), "Rename").click();
  await topDialog(page).getByRole("progressbar").waitFor();
  await fits(page, "rename");
  await page.keyboard.press("Escape");
  await see(page, "The job continues");
  release();
  await see(page, "Renamed 2 objects.");
  assert.deepEqual(await keysOf(name), ["log-kept", "new/1", "new/sub/2"]);

  await put(name, "new/", ""); // a folder's marker is no object
  await button(page, "Folder sizes").click();
  await see(page, "3 objects, 3 B");
  const nameCell = await page.getByRole("cell", { name: "log-kept", exact: true }).boundingBox();
  assert.ok(nameCell.width > 200, `the names have ${nameCell.width} pixels`);
  await see(page.getByRole("row", { name: "new/" }), "2 objects");
  await fits(page, "sizes");
  assert.match(await ais(["du", `${name}/new/`]), new RegExp(`^ *1 +1 ?B? +${name}/new/sub/\\n *2 +2 ?B? +total`, "m"));

  await s3("POST", `/${name}/half%20done?uploads=`);
  await visit(page, `buckets/${name}`);
  await button(page, "Show the uploads").click();
  await button(page, "Abort half done").waitFor();
  await fits(page, "uploads");
  await button(page, "Abort half done").click();
  await submit(page);
  await see(page, "No upload is open.");
});

test("a refused object or folder does not keep the rest of a selection from being deleted", async (t) => {
  await createBucket("mixed", { versioning: "enabled" });
  for (const key of ["a-kept", "b-kept", "loose", "one/1", "two/1", "unlisted/1", "zero/1"]) await put("mixed", key, "x");
  const bucket = "arn:aws:s3:::mixed";
  const Statement = [
    { Effect: "Allow", Action: ["s3:ListBucket", "s3:DeleteObject"], Resource: [bucket, `${bucket}/*`] },
    { Effect: "Deny", Action: "s3:DeleteObject", Resource: `${bucket}/*kept` },
    { Effect: "Deny", Action: "s3:ListBucket", Resource: bucket, Condition: { StringLike: { "s3:prefix": "unlisted/*" } } },
  ];
  await rest("PUT", "/policies/mixed", { Version: "2012-10-17", Statement });
  const user = await rest("POST", "/users", { name: "mixed", policies: ["mixed"] });
  const page = await open(t, "objects/mixed", { key: { access: user.access_key, secret: user.secret_key } });
  const confirmed = { "Type “mixed” to confirm": "mixed" };
  for (const name of ["a-kept", "b-kept", "loose", "one/"]) await page.getByLabel(`Select ${name}`).check();
  await button(page, "Delete 4 selected").click();
  await refused(page, confirmed, /Deleted 2 objects\. 2 selected objects remain\. “a-kept” was not deleted/);
  await button(page, "Cancel").click();
  await page.getByLabel("Select one/").waitFor({ state: "detached" });
  await page.getByLabel("Select all on this page").check();
  await button(page, "Delete 5 selected").click();
  await refused(page, confirmed, /The job deleted 2 objects, but not all\. “unlisted\/”: .*2 selected objects remain/);
  assert.deepEqual(await keysOf("mixed"), ["a-kept", "b-kept", "unlisted/1"]);
});

test("a user who may not read the bucket's properties is not told that a delete is final, nor offered what must fail", async (t) => {
  await createBucket("homes", { versioning: "enabled" });
  for (const key of ["ida/old/1", "shared/notes"]) await put("homes", key, "x");
  const user = await rest("POST", "/users", { name: "ida" });
  await ais(["bucket", "allow", "homes/ida/", "--user", "ida", "--read", "--write"]);
  await ais(["bucket", "allow", "homes/shared/", "--user", "ida", "--read"]);
  const page = await open(t, "objects/homes?prefix=ida/", { key: { access: user.access_key, secret: user.secret_key } });
  await page.getByLabel("Select old/").check();
  await button(page, "Delete 1 selected").click();
  await see(topDialog(page), "unless the bucket has versioning");
  await see(topDialog(page), "The folder has 1 object, 1 B.");
  await submit(page, {}, "old");
  await page.getByLabel("Show deleted").check();
  await page.getByRole("link", { name: "old/ Deleted" }).waitFor();
  assert.equal(await page.getByRole("button", { name: /^Restore/ }).count(), 0);

  await visit(page, "objects/homes?prefix=shared/");
  await button(page, "notes").waitFor();
  await button(page, "Upload files").waitFor({ state: "detached" });
  assert.equal(await page.getByRole("checkbox", { name: /^Select/ }).count(), 0);
  await resized(page, "read-only", async () =>
    assert.equal(await page.getByRole("button", { name: /^(Upload|New folder|Rename)/ }).count(), 0),
  );
});

atBothWidths("a deleted folder is marked, shows its files, and is restored as a whole", async (t, options, width) => {
  const name = `restored-${width}`;
  await createBucket(name, { undo: "7d" });
  await Promise.all(Array.from({ length: 105 }, () => put(name, "a-busy", "x")));
  await put(name, "gone/1", "older");
  for (const key of ["gone/1", "gone/sub/2", "here/3"]) await put(name, key, key);
  const page = await open(t, `objects/${name}`, options);
  await page.getByLabel("Select gone/").check();
  await button(page, "Delete 1 selected").click();
  await see(topDialog(page), "The versions are kept for 7d");
  await see(topDialog(page), "The folder has 2 objects");
  await fits(page, "delete-folder");
  await submit(page, {}, "gone");
  await see(page, "Deleted 2 objects.");
  await page.getByLabel("Show deleted").check();
  const deleted = page.getByRole("link", { name: "gone/ Deleted" });
  await deleted.waitFor();
  await page.getByRole("link", { name: "here/", exact: true }).waitFor();
  assert.equal(await page.getByRole("button", { name: /(Copy|Rename) gone/ }).count(), 0);
  await fits(page, "deleted");
  await deleted.click();
  await button(page, "1 Deleted").waitFor();
  await button(page, "Restore this folder").click();
  await submit(page);
  await see(page, "Restored 2 objects.");
  assert.deepEqual([await read(name, "gone/1"), await read(name, "gone/sub/2")], ["gone/1", "gone/sub/2"]);
  assert.equal((await rest("GET", `/buckets/${name}/usage`)).versions, 105 + 4 + 2);
});

test("deleted matches are restored at once, and other deleted objects stay deleted", async (t) => {
  await createBucket("matches", { undo: "7d" });
  for (const key of ["tmp-1", "tmp-2/a", "y", "z"]) {
    await put("matches", key, key);
    await rest("DELETE", `/objects/matches/${key}?redirect=false`);
  }
  const page = await open(t, "objects/matches?deleted=true&search=tmp-");
  await button(page, "Restore all matches").click();
  await resized(page, "restore-matches", () => see(topDialog(page), "whose key starts with “tmp-”"));
  await submit(page);
  assert.deepEqual(await keysOf("matches"), ["tmp-1", "tmp-2/a"]);

  await page.getByLabel("Name starts with").fill("");
  await button(page, "y Deleted").click();
  await resized(page, "undo-versions", () => see(region(page, "Versions"), "Undo keeps each version for 7d"));
  assert.equal(await button(page, "Delete this version").count(), 0);
  await page.keyboard.press("Escape");
  await button(page, "Restore y").click();
  await see(topDialog(page), "All other versions are kept.");
  await submit(page);
  assert.deepEqual(await keysOf("matches"), ["tmp-1", "tmp-2/a", "y"]);
  await button(page, "Restore all deleted").click();
  await submit(page);
  assert.equal(await read("matches", "z"), "z");
});

test("a copy from a snapshot says that it was cancelled or interrupted", async (t) => {
  await createBucket("halted", { versioning: "enabled" });
  for (const key of ["old/1", "old/2"]) await put("halted", key, key);
  await rest("POST", "/buckets/halted/snapshots", { name: "s" });
  const page = await open(t, `objects/${encodeURIComponent("halted@s")}`);
  await page.route("**/old/2", () => {}); // it is never answered
  async function copyHalf(to) {
    await button(page, "Copy old/").click();
    await topDialog(page).getByLabel("New name", { exact: true }).fill(to);
    await button(topDialog(page), "Copy").click();
    await see(topDialog(page), "Copied 1 of 2 objects.");
  }
  await copyHalf("first/");
  await page.keyboard.press("Escape");
  await see(page, "Copied 1 of 2 objects. The rest was cancelled.");
  await copyHalf("second/");
  const asked = page.waitForEvent("dialog").then((question) => question.accept());
  await page.reload();
  await asked;
  await resized(page, "interrupted", () => see(page, "A copy from a snapshot was interrupted."));
});
