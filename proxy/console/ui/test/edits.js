// No save undoes another's change, and nothing is more open than the page says.
import assert from "node:assert/strict";
import { atBothWidths, button, fits, open, refused, region, see, submit, topDialog, visit } from "./browser.js";
import { ais, createBucket, endpoint, eventually, put, rest, s3 } from "./cluster.js";

atBothWidths("a save is refused after someone else's change", async (t, options, width) => {
  const name = `edits-${width}`;
  await createBucket(name);
  await put(name, "a.txt", "a");
  await ais(["bucket", "public", `${name}/pub/`]);
  const rule =
    "<Rule><ID>old</ID><Filter/><Status>Enabled</Status><Expiration><Date>2090-01-01T00:00:00Z</Date></Expiration></Rule>";
  await s3("PUT", `/${name}?lifecycle=`, `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`);
  await rest("PUT", `/groups/${name}`, { policies: ["readwrite"] });
  await rest("POST", "/users", { name, policies: ["readwrite"] });
  const page = await open(t, `buckets/${name}`, options);
  async function overtaken(label, rival, fields = {}) {
    await button(page, label).click();
    await button(topDialog(page), "Save").waitFor();
    await rival();
    await refused(page, fields, "Someone else has changed this");
    await fits(page, "conflict");
    await button(topDialog(page), "Cancel").click();
  }

  await overtaken("Edit Access policy", () => s3("DELETE", `/${name}?policy=`));
  assert.deepEqual((await rest("GET", `/buckets/${name}/public`)).prefixes, []);
  await overtaken("Edit Quota", () => rest("PATCH", `/buckets/${name}`, { quota_objects: 9 }), { "Size limit": "1 GiB" });
  assert.equal((await rest("GET", `/buckets/${name}`)).quota_objects, 9);
  await button(page, "Edit old").click();
  await submit(page, { "Days until an object expires": "900" }, name);
  await see(page, "Expire after 900 days");
  await overtaken("Edit old", () => s3("DELETE", `/${name}?lifecycle=`), { [`Type “${name}” to confirm`]: name });
  await see(page, "There are no rules. Objects stay");

  await visit(page, `objects/${name}?object=a.txt`);
  const tagging = "<Tagging><TagSet><Tag><Key>by</Key><Value>rival</Value></Tag></TagSet></Tagging>";
  await overtaken("Edit tags", () => s3("PUT", `/${name}/a.txt?tagging=`, tagging), { "Name of tag 1": "mine" });
  await see(region(page, "Tags"), "by = rival");
  await button(page, "Edit tags").click();
  await refused(page, { "Value of tag 1": "a,b" }, "Tag “by”: The TagValue");
  await fits(page, "tag");

  await visit(page, "access");
  await overtaken(`Edit ${name}`, () => rest("PATCH", `/users/${name}`, { policies: [] }), { Email: "a@example.org" });
  assert.deepEqual((await rest("GET", `/users/${name}`)).policies, []);

  await page.getByRole("link", { name: "Groups" }).click();
  await page.getByRole("table", { name: "Groups" }).waitFor();
  await overtaken(`Edit ${name}`, () => rest("PUT", `/groups/${name}`, { policies: [], disabled: true }));
  await see(page.getByRole("row", { name }), "Disabled");
  await fits(page, "groups");
  await button(page, `Edit ${name}`).click();
  await topDialog(page).getByLabel("Disabled").uncheck();
  await submit(page);
  assert.ok(!(await rest("GET", "/groups")).groups.find((group) => group.name === name).disabled);
  await button(page, "Create a group").click();
  await refused(page, { Name: name }, "already in use");
  await rest("DELETE", `/groups/${name}`);
  await rest("DELETE", `/users/${name}`);
});

atBothWidths("a folder is made public and private, and other statements stay", async (t, options, width) => {
  const name = `shared-${width}`;
  await createBucket(name);
  await put(name, "site/a.txt", "a");
  await rest("POST", "/users", { name });
  await ais(["bucket", "allow", `${name}/site/`, "--user", name, "--read"]);
  const status = async () => (await fetch(`${endpoint}/${name}/site/a.txt`)).status;
  const page = await open(t, `objects/${name}?prefix=site/`, options);
  const granted = JSON.parse(await s3("GET", `/${name}?policy=`));
  const deny = (keys) => {
    const statement = { Effect: "Deny", Principal: "*", Action: "s3:GetObject", Resource: `arn:aws:s3:::${name}/${keys}` };
    return s3("PUT", `/${name}?policy=`, JSON.stringify({ ...granted, Statement: [statement, ...granted.Statement] }));
  };
  await deny("*");
  await button(page, "Make public").click();
  await refused(page, {}, "Statement 1 of the bucket policy denies all downloads");
  await assert.rejects(ais(["bucket", "public", `${name}/site/`]), /denies all downloads/);
  await fits(page, "public");
  await deny("site/*.key");
  await submit(page);
  await see(page.locator(".toasts"), "can still refuse downloads");
  assert.equal(await status(), 200);
  await ais(["bucket", "private", `${name}/site/`]);
  assert.equal(await status(), 403);

  await ais(["bucket", "public", name]);
  await button(page, "Make private").click();
  await refused(page, {}, "It is still public");
  await visit(page, `buckets/${name}`);
  await button(page, "Make private").click();
  await submit(page);
  assert.equal(await status(), 403);
  await region(page, "Access policy").scrollIntoViewIfNeeded();
  await fits(page, "policy");
  await button(page, "Edit Access policy").click();
  await button(page, "Public read").click();
  await submit(page);
  assert.match(JSON.stringify(await rest("GET", `/buckets/${name}/grants`)), /site\//);
  await rest("DELETE", `/buckets/${name}?force=true`);
  await rest("DELETE", `/users/${name}`);
});

atBothWidths("the cluster reads periods, and its warnings and savings are shown", async (t, options, width) => {
  const name = `claims-${width}`;
  await createBucket(name, { undo: "7d" });
  await put(name, "logs/a.txt", "a".repeat(4096));
  const encryption =
    "<Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule>";
  await s3("PUT", `/${name}?encryption=`, `<ServerSideEncryptionConfiguration>${encryption}</ServerSideEncryptionConfiguration>`);
  const page = await open(t, `buckets/${name}`, options);
  await button(page, "Edit Undo").click();
  await submit(page, { Period: "30D" }); // longer, so it needs no confirmation
  await button(page, "Edit Expected writes").click();
  await refused(page, { Period: "26" }, "lacks a unit");
  await fits(page, "period");
  await submit(page, { Period: "26H" });
  await see(region(page, "Expected writes"), "26h without a write");
  await button(page, "Edit Compression").click();
  await submit(page, { Compression: "zstd" });
  await see(page.locator(".toasts"), /encrypt/i);
  await see(region(page, "Compression"), "zstd");
  await region(page, "Expected writes").scrollIntoViewIfNeeded();
  await fits(page, "properties");

  await rest("PATCH", `/buckets/${name}`, { expect_write: "1s" });
  await eventually(async () => assert.ok((await rest("GET", `/buckets/${name}`)).write_overdue));
  await page.route(/\/v1\/buckets(\?|$|\/claims-\w+(\/sizes\?|$))/, async (route) => {
    const json = await (await route.fetch()).json();
    for (const bucket of json.buckets ?? [json]) (bucket.usage ?? bucket).saved_bytes = 3072;
    await route.fulfill({ json });
  });
  for (const route of ["buckets", `buckets/${name}`, `objects/${name}`]) {
    await visit(page, route);
    await see(page, "3 KiB saved");
    if (route.startsWith("buckets")) await see(page, /^(Write overdue|Overdue)$/);
    await fits(page, "saved-" + route.replace(/\/.*/, "-one"));
  }
  await button(page, "Folder sizes").click();
  await see(page, "1 object, 4 KiB (3 KiB saved by compression)");
  await fits(page, "saved-folder");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await rest("PATCH", `/buckets/${name}`, { expect_write: "off" });
});
