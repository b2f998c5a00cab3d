import assert from "node:assert/strict";
import { test } from "node:test";
import { button, fill, goTo, jobState, open, region, see, submit, topDialog } from "./browser.js";
import { createBucket, eventually, keysOf, put, read, rest } from "./cluster.js";

test("a bucket gets undo and a snapshot, is rolled back, removed and undeleted", async (t) => {
  await createBucket("ledger");
  const page = await open(t, "buckets/ledger");
  await button(page, "Edit Undo").click();
  await fill(page, { Period: "7" });
  await button(page, "Save").click();
  await see(topDialog(page), "lacks a unit");
  await submit(page, { Period: "7d" });
  await see(region(page, "Undo"), "7d");
  await button(page, "Edit Undo").click();
  await submit(page, { Period: "30D" }); // longer, so it needs no confirmation
  await see(region(page, "Undo"), "30d");
  await button(page, "Edit Undo").click();
  await submit(page, { Period: "2d" }, "ledger");
  assert.equal((await rest("GET", "/buckets/ledger")).undo, "2d");

  await put("ledger", "2026/a.txt", "first");
  await put("ledger", "b.txt", "old");
  await put("ledger", "unchanged.txt", "four");
  await button(page, "Take a snapshot").click();
  await submit(page, { Name: "monday" });
  await put("ledger", "2026/a.txt", "overwritten");
  await put("ledger", "2026/new.txt", "added");
  await rest("DELETE", "/objects/ledger/b.txt?redirect=false");
  await button(page, "Count sizes").click();
  await page.getByRole("row", { name: /monday.* 12 B 8 B 8 B/ }).waitFor();
  await see(page, "Noncurrent versions take 8 B. Of that, undo keeps 8 B, and snapshots keep 8 B.");

  // The snapshot can be read and copied from, and offers no change.
  await page.getByRole("link", { name: "monday" }).click();
  await button(page, "Folder sizes").click();
  await see(page, "3 objects, 12 B");
  await page.getByRole("link", { name: "2026/" }).click();
  await button(page, "a.txt").click();
  await see(topDialog(page).getByLabel("Preview"), "first");
  await see(topDialog(page), "No tags");
  assert.equal(await page.getByRole("button", { name: /Upload|Rename|Delete|Edit tags|new\.txt/ }).count(), 0);
  await button(topDialog(page), "Copy").click();
  await submit(page, { "New name": "saved.txt" });
  assert.equal(await read("ledger", "saved.txt"), "first");
  await button(topDialog(page), "Close").click();
  await page.getByRole("link", { name: "← ledger" }).click();

  await rest("PATCH", "/buckets/ledger", { quota_bytes: 1_000_000, quota_objects: 100 });
  await button(page, "Roll back to monday").click();
  await submit(page, { "Key prefix": "2026/" });
  await topDialog(page)
    .getByRole("row", { name: /2026\/a\.txt Restore/ })
    .waitFor();
  await topDialog(page)
    .getByRole("row", { name: /2026\/new\.txt Delete/ })
    .waitFor();
  await see(topDialog(page), "The quota of bucket ledger will be full if the rollback restores");
  await topDialog(page)
    .getByText(/^The quota of bucket ledger will be full if the rollback adds \d+ objects or more/)
    .waitFor();
  assert.equal(await read("ledger", "2026/a.txt"), "overwritten");
  await submit(page, {}, "ledger");
  await see(jobState(page), "Completed");
  assert.equal(await read("ledger", "2026/a.txt"), "first");
  assert.deepEqual(await keysOf("ledger"), ["2026/a.txt", "saved.txt", "unchanged.txt"]);

  await region(page, "Details").getByRole("link", { name: "ledger" }).click();
  const rollBackTo = async (time) => {
    const local = new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString();
    await button(page, "Roll back to a time").click();
    await submit(page, { Time: local.slice(0, 19).replace(/:00$/, "") }); // as the field normalizes it
  };
  await rollBackTo(Date.now() + 86_400_000);
  await see(topDialog(page), /in the future: it is now \w+ \d+, \d{4}/); // in the browser's time zone
  await button(topDialog(page), "Cancel").click();
  const second = Math.ceil(Date.now() / 1000) * 1000;
  await eventually(() => assert.ok(Date.now() > second));
  await put("ledger", "unchanged.txt", "damaged");
  await rollBackTo(second);
  await see(topDialog(page), "1 key to restore, 0 to delete, 0 to skip.");
  await submit(page, {}, "ledger");
  await see(jobState(page), "Completed");
  assert.equal(await read("ledger", "unchanged.txt"), "four");

  await region(page, "Details").getByRole("link", { name: "ledger" }).click();
  await button(page, "Remove monday").click();
  await submit(page, {}, "monday");
  await see(page, "There are no snapshots.");

  await button(page, "Delete bucket").click();
  await see(topDialog(page), "Undo keeps it for 2d");
  await topDialog(page).getByRole("checkbox").check();
  await submit(page, {}, "ledger");
  await goTo(page, "Buckets");
  await button(page, "Undelete ledger").click();
  await submit(page, { Name: "ledger-back" });
  await see(region(page, "Undo"), "2d");
  assert.equal(await read("ledger-back", "saved.txt"), "first");
});
