import { test } from "node:test";
import { open, region, see } from "./browser.js";
import { createBucket, nodes, put, rest } from "./cluster.js";

test("the banner warns of failing requests, and leads to the busiest and slowest things", async (t) => {
  await createBucket("busy");
  await Promise.all(Array.from({ length: 20 }, (_, i) => put("busy", `${i}`, "x".repeat(1 << 20))));
  const page = await open(t, "overview");
  const note = `requests keep failing: 7 of 19 in the last minute, most often because node ${nodes[1].id} cannot be reached`;
  const [severity, summary] = ["critical", "Requests keep failing"];
  const notes = [{ code: "requests-fail", severity, title: summary, subject: "cluster", text: note }];
  const json = { ...(await rest("GET", "/cluster")), state: "degraded", notes: [note], health: { severity, summary, notes } };
  await page.route("**/v1/cluster", (route) => route.fulfill({ json }));
  await see(region(page, "Data safety"), "Requests keep failing");
  await see(region(page, "Warnings"), `node 127.0.0.1:${nodes[1].ports.public} cannot be reached`);

  await page.getByRole("link", { name: "Open top" }).click();
  await see(region(page, "Busiest users"), "root");
  await see(region(page, "Busiest buckets"), "busy");
  await see(region(page, "Busiest clients"), "127.0.0.1");
  await see(region(page, "Slowest disks"), "mountpath");
});
