import assert from "node:assert/strict";
import { test } from "node:test";
import { button, fill, goTo, open, region, resized, see, submit, topDialog } from "./browser.js";
import { createBucket, endpoint, eventually, nodes, put, read, rest, root, s3 } from "./cluster.js";

test("a bucket is created, configured and deleted", async (t) => {
  const page = await open(t, "buckets");
  await button(page, "Create a bucket").click();
  await fill(page, { Redundancy: "ec=4+2" });
  await see(topDialog(page), "With 3 storage nodes, this policy survives the loss of 1 node, not 2.");
  await submit(page, { Name: "records", Redundancy: "copies=3" });
  await see(region(page, "Redundancy"), "3 copies");

  await button(page, "Edit Redundancy").click();
  await fill(page, { Redundancy: "ec=4+2" });
  await see(topDialog(page), "The node failures that the bucket survives drop from 2 to 1.");
  await submit(page, { Redundancy: "copies=2" }, "records");
  await button(page, "Edit Quota").click();
  await fill(page, { "Size limit": "lots" });
  await button(page, "Save").click();
  await see(topDialog(page), "is not a size");
  await submit(page, { "Size limit": "1.5 GiB", "Object limit": "1000" });
  await button(page, "Edit Versioning").click();
  await submit(page);
  await button(page, "Edit Object Lock").click();
  await submit(page, { "Default retention": "governance", Period: "2" }, "records");
  const { policy, quota_bytes, quota_objects, versioning, object_lock } = await rest("GET", "/buckets/records");
  assert.deepEqual(
    [policy, quota_bytes, quota_objects, versioning, object_lock],
    ["copies=2", 1.5 * 2 ** 30, 1000, "enabled", "governance 2 days"],
  );

  await button(page, "Edit Access policy").click();
  await fill(page, { "Policy document": '{"Statement": [{"Effect": "Allow", "Action": "s3:*", "Resource": "*"}]}' });
  await see(topDialog(page), "Statement 1 needs a Principal.");
  const Statement = { Effect: "Allow", Principal: "*", Action: "s3:GetObjekt", Resource: "arn:aws:s3:::records/*" };
  await fill(page, { "Policy document": JSON.stringify({ Statement }) });
  await button(page, "Save").click();
  await see(topDialog(page).getByRole("alert"), 'invalid action: "s3:GetObjekt"');
  await fill(page, { "Policy document": "" });
  await button(page, "Public read").click();
  await submit(page);
  await region(page, "Access policy").getByText("Public", { exact: true }).waitFor();

  await button(page, "Delete bucket").click();
  await submit(page, {}, "records");
  await assert.rejects(rest("GET", "/buckets/records"), /NotFound/);
});

test("editing a lifecycle rule keeps what the form does not show", async (t) => {
  await createBucket("logs");
  const filter = "<Filter><And><Prefix>a/</Prefix><Tag><Key>kind</Key><Value>debug</Value></Tag></And></Filter>";
  const rule = `<Rule><ID>tagged</ID>${filter}<Status>Enabled</Status><Expiration><Days>9</Days></Expiration></Rule>`;
  await s3("PUT", "/logs?lifecycle=", `<LifecycleConfiguration>${rule}</LifecycleConfiguration>`);
  const page = await open(t, "buckets/logs");
  await button(page, "Edit tagged").click();
  await submit(page, { "Days until an object expires": "30" }, "logs");
  await button(page, "Add a rule").click();
  await submit(page, { "Rule name": "a & b", "Days until an unfinished upload is aborted": "7" }, "logs");
  await see(page, "Abort uploads after 7 days");
  assert.ok((await s3("GET", "/logs?lifecycle=")).includes(rule.replace(">9<", ">30<")));

  for (const name of ["tagged", "a & b"]) {
    await button(page, `Remove ${name}`).click();
    await submit(page, {}, name);
  }
  await see(page, "There are no rules.");
});

test("a bucket is replicated to a new remote", async (t) => {
  await createBucket("origin");
  await createBucket("mirror");
  await put("origin", "a.txt", "replicated");
  const page = await open(t, "buckets/origin");
  await button(page, "Edit Replication").click();
  await submit(page, {
    "Remote name": "backup",
    URL: endpoint,
    "Access key": root.access,
    "Secret key": root.secret,
    "Destination bucket": "mirror",
  });
  await see(region(page, "Replication"), "backup/mirror");
  await eventually(async () => assert.equal(await read("mirror", "a.txt"), "replicated"));
  await button(page, "Stop replicating").click();
  await submit(page, {}, "origin");
  assert.equal((await rest("GET", "/buckets/origin")).replicate, undefined);
});

test("encryption, CORS and notifications are edited, and the changes are in the logs", async (t) => {
  await createBucket("site");
  await rest("PATCH", "/config", { "notify.webhooks": `orders=${endpoint}/_readyz` });
  t.after(() => rest("PATCH", "/config", { "notify.webhooks": null }));
  const page = await open(t, "buckets/site");

  await button(page, "Edit Encryption").click();
  await submit(page, { "Default encryption": "AES256", "Refuse keys of clients (SSE-C)": true });
  await see(region(page, "Encryption"), "SSE-S3");
  assert.match(await s3("GET", "/site?encryption="), /AES256.*SSE-C/s);

  await button(page, "Add a CORS rule").click();
  await submit(page, { Origins: "https://A.Example:443", PUT: true });
  await button(page, "Add a CORS rule").click();
  await submit(page, { Origins: "https://b.example" });
  await button(page, "Remove https://b.example").click();
  await submit(page);
  const preflight = async (origin) =>
    (await fetch(`${endpoint}/site/x`, { method: "OPTIONS", headers: { origin, "access-control-request-method": "GET" } }))
      .status;
  assert.deepEqual([await preflight("https://a.example"), await preflight("https://b.example")], [200, 403]);

  await button(page, "Add a notification").click();
  await see(topDialog(page), "notify.webhooks: orders.");
  await submit(page, { Webhook: "orders", "Key prefix": "in/" });
  await button(page, "Edit orders").click();
  await submit(page, { "Key suffix": ".jpg", "s3:ObjectRemoved:*": false });
  await see(region(page, "Notifications"), "s3:ObjectCreated:* for in/….jpg");
  assert.match(await s3("GET", "/site?notification="), /:orders:webhook.*in\/.*\.jpg/s);
  await button(page, "Remove orders").click();
  await submit(page);
  await see(region(page, "Notifications"), "No events are sent.");

  await goTo(page, "Logs");
  await page.getByLabel("Search the entries").fill("changed notify.webhooks");
  for (const { ports } of nodes) await see(page.getByRole("table"), `127.0.0.1:${ports.public}`);
  await resized(page, "server-log", async () => {
    const { width } = await page.getByRole("columnheader", { name: "Message" }).boundingBox();
    assert.ok(width > 300, `the messages have ${width} pixels`);
  });
  await page.getByRole("link", { name: "Audit log" }).click();
  await page.getByLabel("Search the entries").fill("site encryption");
  await button(page, "PutBucketEncryption").click();
  await see(topDialog(page), '"user": "root"');
});

test("a bucket gets a backend, shows its hits and misses, and warns that deletes reach the backend", async (t) => {
  await createBucket("dataset");
  await createBucket("nearby", { trim_slashes: true }); // as under `ais server`
  await put("dataset", "a.txt", "cached");
  await rest("POST", "/remotes", { name: "store", url: endpoint, access_key: root.access, secret_key: root.secret });
  const page = await open(t, "buckets/nearby");
  await button(page, "Edit Backend").click();
  await resized(page, "backend", () => see(topDialog(page), "no longer ignores a leading slash"));
  await submit(page, { Location: "store/dataset", "Size limit": "2 GiB", "Maximum age": "10m" });
  await see(region(page, "Backend"), "After 10m");
  for (let i = 0; i < 2; i++) assert.equal(await read("nearby", "a.txt"), "cached");
  await see(page, "6 B, 50% of reads");

  const warning = "Objects are also deleted in the backend, store/dataset.";
  await page.getByRole("link", { name: "Browse objects" }).click();
  await see(page, "1 cached object · 6 B");
  await page.getByRole("row", { name: "a.txt" }).getByRole("checkbox").check();
  await button(page, "Delete 1 selected").click();
  await see(topDialog(page), warning);
  await button(topDialog(page), "Cancel").click();

  await goTo(page, "Jobs");
  await button(page, "Start a job").first().click();
  await fill(page, { Kind: "delete-prefix", Bucket: "nearby" });
  await see(topDialog(page), warning);
  await submit(page, { Kind: "evict", Bucket: "nearby", Names: "other.txt\na.txt" });
  await eventually(async () => assert.equal((await rest("GET", "/buckets/nearby/objects?cached=true")).objects.length, 0));
  await rest("DELETE", "/buckets/nearby?force=true");
  await rest("DELETE", "/remotes/store");
});
