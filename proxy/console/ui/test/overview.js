import assert from "node:assert/strict";
import { test } from "node:test";
import { open, region, resized, see } from "./browser.js";
import { ais, createBucket, eventually, nodes, rest } from "./cluster.js";

test("the overview shows the cluster's verdict, and the command of its note ends the trouble", async (t) => {
  await createBucket("watched");
  const page = await open(t, "overview");
  await rest("POST", `/cluster/nodes/${nodes[1].id}/maintenance?force=true`);
  const warning = region(page, "Warnings").locator(".notice").first();
  await resized(page, "maintenance", async () => {
    await see(region(page, "Data safety"), "A node is in maintenance");
    await see(warning, `Node 127.0.0.1:${nodes[1].ports.public} is in maintenance`);
    await see(warning, "Next step: End the maintenance");
  });
  await ais((await warning.locator("code").innerText()).split(" ").slice(1));
  await eventually(async () => {
    const { state, map } = await rest("GET", "/cluster");
    assert.deepEqual([state, map.settled], ["ok", map.version]);
  });
  await page.getByText("A node is in maintenance").first().waitFor({ state: "detached" });
});

test("the overview says what a step loses, what is unknown, and until when a node is held out", async (t) => {
  const json = await rest("GET", "/cluster");
  const disk = `${nodes[1].id} /srv/ais/a-rather-long-name-of-a-disk`;
  const steps = [
    { text: "Bring back the nodes and disks that are out of service" },
    { text: "Only if it is gone for good, forget it", command: `ais cluster forget ${disk} --force`, loses: "some objects" },
  ];
  const summary = "Some data is unreadable";
  const text = "bucket watched is partly unreadable";
  const note = { code: "data-unreadable", severity: "critical", title: summary, subject: "bucket watched", text, steps };
  Object.assign(json, { notes: [text], health: { severity: "critical", summary, notes: [note] } });
  for (const row of json.buckets) row.tolerance.unknown = true;
  const times = { down_since: "2027-01-05T14:02:26Z", returns_at: "2027-01-05T14:10:00Z", seen: "2027-01-05T14:04:00Z" };
  Object.assign(json.nodes[0], { state: "down", ...times });
  Object.assign(json.nodes[1].mountpaths[0], { total: 0, free: 0 }); // it has answered late

  const page = await open(t, "overview", { timezoneId: "UTC" });
  await page.route("**/v1/cluster", (route) => route.fulfill({ json }));
  await resized(page, "last-resort", () => see(region(page, "Warnings"), "This loses some objects."));
  await see(region(page, "Largest buckets"), "Unknown");
  await page.evaluate(() => (location.hash = "#/nodes"));
  await resized(page, "held-out", () => see(page, /Down since .*2:02.* It runs, .* returns at .*2:10/));
  const late = page.getByText("free space unknown");
  await resized(page, "late-disk", () => late.scrollIntoViewIfNeeded());
});
