import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { button, fill, fits, goTo, insecureEndpoint, open, region, resized, see, submit, topDialog } from "./browser.js";
import { ais, createBucket, dir, keysOf, put, read, rest, root, s3 } from "./cluster.js";

async function drop(page, files) {
  const session = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await session.send("Input.dispatchDragEvent", { type, x: 700, y: 400, data: { items: [], files, dragOperationsMask: 1 } });
  }
}

const large = { path: join(dir, "large.bin"), content: randomBytes(17 << 20) };

test("dropped files and folders are uploaded over plain HTTP, in parts if they are large", async (t) => {
  await createBucket("drops", { versioning: "enabled", object_lock: "governance 1 days" }); // this requires checksums
  await mkdir(join(dir, "trip/empty"), { recursive: true });
  await writeFile(join(dir, "trip/café + 100%.txt"), "notes");
  await writeFile(large.path, large.content);
  const page = await open(t, "objects/drops", { origin: insecureEndpoint });
  await see(page, "This folder is empty");
  await drop(page, [join(dir, "trip"), large.path]);
  await see(region(page, "Uploads"), "3 of 3 files uploaded");

  assert.deepEqual(await keysOf("drops"), ["large.bin", "trip/café + 100%.txt", "trip/empty/"]);
  assert.match((await rest("GET", "/buckets/drops/objects")).objects[0].etag, /-2$/);
  assert.ok(large.content.equals(Buffer.from(await ais(["get", "drops/large.bin", "-"]), "latin1")));

  await page.getByRole("link", { name: "trip/" }).click();
  const download = page.waitForEvent("download");
  await button(page, "Download café + 100%.txt").click();
  assert.equal(await readFile(await (await download).path(), "utf8"), "notes");

  await page.locator("input[webkitdirectory]").setInputFiles(join(dir, "trip"));
  await see(page, "Browsers leave out empty folders");
  await see(region(page, "Uploads"), "1 of 1 file uploaded");
  await fits(page, "chosen-folder");
});

test("a cancelled upload leaves no parts, and a refused one says why", async (t) => {
  await createBucket("cancelled");
  const page = await open(t, "objects/cancelled");
  const held = new Promise((resolve) => page.route(/partNumber=2/, resolve));
  await page.locator("input[type=file][multiple]").setInputFiles(large.path);
  await held;
  await button(page, "Cancel large.bin").click();
  await see(region(page, "Uploads"), "cancelled");
  assert.doesNotMatch(await s3("GET", "/cancelled?uploads="), /<Upload>/);
  assert.deepEqual(await keysOf("cancelled"), []);

  await page
    .locator("input[type=file][multiple]")
    .setInputFiles({ name: "x".repeat(1100), mimeType: "text/plain", buffer: Buffer.from("x") });
  await see(region(page, "Uploads"), /too long/i);

  await rest("PATCH", "/buckets/cancelled", { quota_bytes: 2048 });
  await page
    .locator("input[type=file][multiple]")
    .setInputFiles({ name: "big", mimeType: "text/plain", buffer: Buffer.alloc(3072) });
  await resized(page, "quota", () => see(region(page, "Uploads"), /uses \d+ B of 2 KiB/));
  await see(region(page, "Uploads"), "3 KiB");
  await see(region(page, "Uploads"), /^2 failed$/);
});

test("a public object has a permanent link", async (t) => {
  await createBucket("gallery");
  await put("gallery", "a b#1.txt", "shown");
  const page = await open(t, "objects/gallery");
  await button(page, "a b#1.txt").click();
  await button(page, "Share").click();
  await see(topDialog(page), "This object is private.");
  await button(topDialog(page), "Close").click();
  await ais(["bucket", "public", "gallery"]);
  await button(page, "Share").click();
  const link = await page.getByLabel("Permanent link").inputValue();
  assert.equal(new URL(link).search, "");
  assert.equal(await (await fetch(link)).text(), "shown");
});

test("an object is shared, tagged, deleted and restored", async (t) => {
  await createBucket("docs", { versioning: "enabled" });
  await put("docs", "report.txt", "first");
  await put("docs", "report.txt", "second");
  const page = await open(t, "objects/docs");
  await button(page, "report.txt").click();
  await page.reload();
  await see(page.getByLabel("Preview"), "second");
  for (const { version } of (await rest("GET", "/buckets/docs/objects?versions=true")).objects)
    await see(region(page, "Versions"), new RegExp(`\\d:\\d\\d:\\d\\d.*${version}`));
  await page.goBack();
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.goForward();

  for (const fields of [{}, { "Valid for": "7 days", "Secret key": root.secret }]) {
    await button(page, "Share").click();
    await fill(page, fields);
    await button(page, "Create the link").click();
    assert.equal(await (await fetch(await page.getByLabel("Link", { exact: true }).inputValue())).text(), "second");
    await see(topDialog(page), "works again once that is enabled");
    await button(topDialog(page), "Close").click();
  }

  await button(page, "Edit tags").click();
  await submit(page, { "Name of tag 1": "stage", "Value of tag 1": "final" });
  await see(region(page, "Tags"), "stage = final");

  await button(page, "Delete").click();
  await submit(page, {}, "report.txt");
  await see(page, "This folder is empty");
  await page.getByLabel("Show deleted").check();
  await button(page, "report.txt Deleted").click();
  await button(page, "Restore this version").last().click();
  await see(topDialog(page), "All other versions are kept.");
  await submit(page);
  await see(page.getByLabel("Preview"), "first");
  assert.equal(await read("docs", "report.txt"), "first");
});

test("a restore names the version that it destroys, and the grants that it drops", async (t) => {
  await createBucket("paused", { versioning: "enabled" });
  await put("paused", "a.txt", "old");
  const acl = await s3("GET", "/paused/a.txt?acl=");
  const everyone = `<Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="Group"><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee>`;
  await s3("PUT", "/paused/a.txt?acl=", acl.replace("<Grant>", `<Grant>${everyone}<Permission>READ</Permission></Grant><Grant>`));
  await rest("PATCH", "/buckets/paused", { versioning: "suspended" });
  await put("paused", "a.txt", "only copy");
  const page = await open(t, "objects/paused");
  await button(page, "a.txt").click();
  await button(page, "Restore this version").click();
  await see(topDialog(page), "Versioning is suspended, so the copy destroys the version of");
  await see(topDialog(page), "has a private ACL");
  await submit(page, {}, "a.txt");
  assert.equal(await read("paused", "a.txt"), "old");
});

test("an upload replaces an unversioned object only after a confirmation", async (t) => {
  await createBucket("plain");
  await put("plain", "a.txt", "only copy");
  const page = await open(t, "objects/plain");
  const upload = (name) =>
    page.locator("input[type=file][multiple]").setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from("new") });
  await upload("a.txt");
  await button(page, "Replace").click();
  assert.equal(await read("plain", "a.txt"), "only copy");
  await submit(page, {}, "a.txt");
  await see(region(page, "Uploads"), "1 of 1 file uploaded");
  assert.equal(await read("plain", "a.txt"), "new");
  await goTo(page, "Buckets");
  await region(page, "Uploads").waitFor({ state: "detached" });

  await page.evaluate(() => (location.hash = "#/objects/plain"));
  await page.route("**/plain/b.txt", async (route) => {
    if (route.request().method() === "PUT") await put("plain", "b.txt", "another writer");
    await route.continue();
  });
  await upload("b.txt");
  await see(region(page, "Uploads"), "1 name taken");
  assert.equal(await read("plain", "b.txt"), "another writer");
});

test("a large folder is loaded one page at a time, and pages and searches have URLs", async (t) => {
  await createBucket("many");
  await Promise.all(Array.from({ length: 130 }, (_, i) => put("many", `logs/${1000 + i}`, "x")));
  await put("many", "logs-kept", "x");
  const page = await open(t, "objects/many?prefix=logs/");
  await button(page, "1099").waitFor();
  assert.equal(await page.locator("tbody tr").count(), 100);
  await button(page, "Next").click();
  await button(page, "1129").waitFor();
  await page.getByLabel("Name starts with").pressSequentially("105");
  await button(page, "1060").waitFor({ state: "detached" });
  await button(page, "1050").waitFor();
  assert.equal(await page.locator("tbody tr").count(), 10);
  assert.match(page.url(), /#\/objects\/many\?prefix=logs%2F&search=105$/);
  await page.goBack();
  await page.reload();
  await see(page, "Page 2");
  await button(page, "1129").waitFor();
  await button(page, "Previous").click();
  await button(page, "1000").waitFor();
  await page.evaluate(() => (location.hash += "&after=logs%2F1129"));
  await see(page, "The remaining names are on the earlier pages.");

  await page.getByRole("link", { name: "many" }).click();
  await page.getByLabel("Select logs/").check();
  await button(page, "Delete 1 selected").click();
  await submit(page, {}, "logs");
  assert.deepEqual(await keysOf("many"), ["logs-kept"]);
});

test("a key with dot segments is not mistaken for another", async (t) => {
  await createBucket("dots");
  await put("dots", "a/../b.txt", "dotted");
  await put("dots", "b.txt", "plain");
  const page = await open(t, "objects/dots?prefix=a/../");
  await button(page, "b.txt").click();
  await see(page.getByLabel("Preview"), "dotted");
  await button(page, "Delete").click();
  await submit(page, {}, "b.txt");
  assert.deepEqual(await keysOf("dots"), ["b.txt"]);
});
