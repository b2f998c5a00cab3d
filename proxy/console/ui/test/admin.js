import assert from "node:assert/strict";
import { test } from "node:test";
import { button, fill, goTo, jobState, open, refused, region, resized, see, submit, topDialog, fits, visit } from "./browser.js";
import { ais, createBucket, endpoint, keysOf, put, rest, s3, nodes } from "./cluster.js";

test("jobs are started and followed, and a failure shows its reason", async (t) => {
  await createBucket("work");
  for (const key of ["old/1", "new/1"]) await put("work", key, "x");
  const Statement = { Effect: "Deny", Principal: "*", Action: "s3:DeleteObject", Resource: "arn:aws:s3:::work/new/*" };
  await s3("PUT", "/work?policy=", JSON.stringify({ Version: "2012-10-17", Statement }));
  const page = await open(t, "jobs");
  for (const [prefix, outcome] of [
    ["old/", "Completed"],
    ["new/", "Failed"],
  ]) {
    await goTo(page, "Jobs");
    await button(page, "Start a job").click();
    await submit(page, { Kind: "delete-prefix", Bucket: "work", Prefix: prefix }, "work");
    await see(jobState(page), outcome);
  }
  await see(page.getByRole("alert"), "new/1");
  assert.deepEqual(await keysOf("work"), ["new/1"]);

  // The cluster finds a duplicate only while the first job runs, so the reply is made up.
  const job = await rest("GET", `/xactions/${page.url().split("/").at(-1)}`);
  const json = { ...job, id: "again", state: "duplicate", duplicate_of: job.id };
  await page.route("**/v1/xactions/again", (route) => route.fulfill({ json }));
  await visit(page, "jobs/again");
  await see(page, "The same work had already been started.");
  await see(jobState(page), "Failed");
});

test("policies, users and keys are managed", async (t) => {
  const page = await open(t, "access/policies");
  await button(page, "Create a policy").click();
  await fill(page, { Name: "auditors", "Policy document": "{" });
  await see(topDialog(page), "This is not valid JSON.");
  await fill(page, { "Policy document": '{"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*", "Typo": 1}}' });
  await button(page, "Save").click();
  await topDialog(page).getByRole("alert").waitFor(); // the cluster's refusal
  await fill(page, { "Policy document": "" });
  await button(page, "Read one bucket").click();
  await see(topDialog(page), "in place of BUCKET");
  await fill(page, {
    "Policy document": (await page.getByLabel("Policy document").inputValue())
      .replaceAll("BUCKET", "work")
      .replace("GetObjectTagging", "GetObjektTagging"),
  });
  await submit(page);
  await see(page.locator(".toasts"), 'did you mean "s3:GetObjectTagging"?');
  await button(page, "Edit auditors").waitFor();

  await page.getByRole("link", { name: "Users" }).click();
  await button(page, "Create a user").click();
  await submit(page, { Name: "ada", auditors: true, ownbuckets: false });
  const key = await topDialog(page).getByLabel("Access key", { exact: true }).inputValue();
  assert.equal((await topDialog(page).getByLabel("Secret key").inputValue()).length, 40);
  await button(page, "Done").click();
  assert.deepEqual((await rest("GET", "/users/ada")).policies, ["auditors"]);

  await page.getByRole("link", { name: "Access keys" }).click();
  await button(page, `Disable ${key}`).click();
  await submit(page);
  assert.equal((await rest("GET", "/keys?user=ada")).keys[0].disabled, true);
  await page.getByRole("link", { name: "Users" }).click();
  await button(page, "Edit ada").click();
  await refused(page, { "Size limit": "500" }, "Give the size a unit");
  await submit(page, { "Size limit": "5 GiB" });
  await see(page.getByRole("table"), /^5(\.0+)? GiB$/);
  await button(page, "Disable ada").click();
  await submit(page);
  await button(page, "Enable ada").click();
  assert.equal((await rest("GET", "/users/ada")).disabled, true);
  await submit(page);
  await button(page, "Disable ada").waitFor();
  await button(page, "ada").click();
  await see(topDialog(page), "Policy auditors");
  await page.keyboard.press("Escape");

  await createBucket("of-ada", { owner: "ada" });
  const Statement = { Effect: "Allow", Principal: "*", Action: "s3:GetObject", Resource: "arn:aws:s3:::of-ada/*" };
  await s3("PUT", "/of-ada?policy=", JSON.stringify({ Statement }));
  await goTo(page, "Buckets");
  await page
    .getByRole("row", { name: /^of-ada Public ada / })
    .getByRole("link")
    .click();
  await see(region(page, "Quota"), /5(\.0+)? GiB/);
  await goTo(page, "Access");
  await button(page, "Remove ada").click();
  await submit(page, {}, "ada");
  await assert.rejects(rest("GET", "/users/ada"), /NotFound/);
  await rest("DELETE", "/policies/auditors");

  await visit(page, "logs/audit?search=user+ada");
  await resized(page, "audit-users", async () => {
    for (const verb of ["Create", "Change", "Disable", "Enable", "Remove"])
      await button(page, `${verb} user ada`).first().waitFor();
    await see(page.getByRole("table"), "quota_bytes=5368709120");
  });
});

test("a new user gets a bucket in one step, and sees the endpoint", async (t) => {
  await createBucket("existing");
  const page = await open(t, "access");
  for (const [Name, Bucket] of [
    ["nina", "of-nina"],
    ["omar", "existing"],
  ]) {
    await button(page, "Create a user").click();
    await see(topDialog(page), "Read all buckets");
    await fill(page, { Name, Bucket, ownbuckets: false });
    if (Bucket === "existing") {
      await refused(page, {}, "The bucket existing exists");
      await page.getByLabel("delete all objects in existing").check();
    }
    await submit(page);
    assert.equal(await topDialog(page).getByLabel("Endpoint").inputValue(), endpoint);
    assert.equal(await topDialog(page).getByLabel("Bucket").inputValue(), Bucket);
    await button(page, "Done").click();
    await ais(["policy", "check", Name, "PutObject", `${Bucket}/a`]);
  }
  assert.equal((await rest("GET", "/buckets/of-nina")).owner_name, "nina");
  assert.equal((await rest("GET", "/buckets/existing")).owner_name, "root");

  await button(page, "Create a user").click();
  await refused(page, { Name: "pia", Bucket: "two..dots" }, "both sides of a dot");
  await assert.rejects(rest("GET", "/users/pia"), /NotFound/);
  await page.route("**/v1/buckets", (route) => route.fulfill({ status: 500 }));
  await submit(page, { Bucket: "of-pia" });
  await see(topDialog(page), "pia has no access to of-pia yet");
  assert.equal((await topDialog(page).getByLabel("Secret key").inputValue()).length, 40);
});

test("a setting is validated, changed and reset", async (t) => {
  const page = await open(t, "settings");
  const stored = async () => (await rest("GET", "/config")).settings.find(({ name }) => name === "vacuum.garbage");
  const row = page.getByRole("form", { name: "Setting vacuum.garbage" });
  await see(row, `Default: ${(await stored()).default}`);
  await row.getByRole("textbox").fill("much");
  await button(row, "Save").click();
  await row.getByRole("alert").waitFor();
  await row.getByRole("textbox").fill("45%");
  await button(row, "Save").click();
  await see(row, "Changed");
  assert.equal((await stored()).value, "45%");
  await visit(page, `settings?search=vacuum.garbage&node=${nodes[1].id}`);
  await see(row, "From the cluster");
  await fits(page, "settings");
  await visit(page, `logs/audit?search=${encodeURIComponent("vacuum.garbage=45%")}`);
  await see(page.getByRole("table"), "vacuum.garbage=45%");
  await visit(page, "settings");
  await button(row, "Reset to the default").click();
  await see(page, "vacuum.garbage was reset.");
  assert.equal((await stored()).set, false);
});
