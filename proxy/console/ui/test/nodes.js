import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { startBalancer } from "./balancer.js";
import {
  button,
  fits,
  goTo,
  jobState,
  newPage,
  open,
  phone,
  refused,
  region,
  resized,
  see,
  submit,
  topDialog,
  visit,
} from "./browser.js";
import { createBucket, dir, eventually, keysOf, nodes, put, read, rest, root } from "./cluster.js";

const cardOf = (page, node) => region(page, `Node ${node.id}`);
const stateOf = async (node) => (await rest("GET", "/cluster/map")).nodes.find(({ id }) => id === node.id).state;

/** Signs in at a node that does not serve. */
async function trySignIn(page) {
  await page.getByLabel("Access key").fill(root.access);
  await page.getByLabel("Secret key").fill(root.secret);
  await button(page, "Sign in").click();
  await see(page.getByRole("alert"), "try another one");
}

test("a disk is attached and detached", async (t) => {
  const path = join(dir, "extra");
  const page = await open(t, "nodes");
  await see(page, "Primary");
  await button(cardOf(page, nodes[1]), "Attach a disk").click();
  await refused(page, { Directory: path }, "does not exist on the node");
  await fits(page, "attach");
  await mkdir(path);
  await submit(page);
  const disk = page.getByRole("group", { name: `Disk ${path}` });
  await button(disk, "Detach").click();
  await see(topDialog(page), "no loss of redundancy");
  await submit(page, {}, path);
  await disk.waitFor({ state: "detached" });
});

test("maintenance and decommission show their consequences first, and can be taken back", async (t) => {
  await rest("POST", "/buckets", { name: "four", policy: "copies=4" });
  const page = await open(t, "nodes");
  const card = cardOf(page, nodes[2]);

  await button(card, "Decommission").click();
  await see(topDialog(page), "The cluster refuses this");
  await see(topDialog(page), "the tolerance of bucket four drops from 2 nodes to 1");
  await see(topDialog(page), "will move to 2 nodes");
  await fits(page, "refusal");
  await button(page, "Cancel").click();
  await rest("DELETE", "/buckets/four");

  const origin = `http://127.0.0.1:${nodes[2].ports.public}`;
  const local = await open(t, "logs/audit", { origin });
  await local.getByLabel("Search the entries").fill("decommission");
  await resized(local, "audit", async () => {
    await button(local, `Decommission node ${nodes[2].id} (dry run)`).first().waitFor();
    assert.equal(await button(local, `Decommission node ${nodes[2].id}`).count(), 0);
  });

  await button(card, "Start maintenance").click();
  await see(topDialog(page), "Effect on redundancy");
  await see(topDialog(page), `node 127.0.0.1:${nodes[2].ports.public}`);
  assert.equal(await stateOf(nodes[2]), "alive");
  await submit(page);
  await see(card, "In maintenance");
  assert.equal(await page.locator(".toasts .warn").count(), 0); // the dialog has shown the warnings
  await visit(local, "overview");
  await resized(local, "maintenance", async () => {
    await see(local.getByRole("alert"), "it is in maintenance");
    await region(local, "Data safety").waitFor();
    await local.getByRole("link", { name: `127.0.0.1:${nodes[0].ports.public}` }).waitFor();
  });
  const newcomer = await newPage(t);
  await newcomer.goto(`${origin}/_console/`);
  await trySignIn(newcomer);
  await resized(newcomer, "sign-in", () => newcomer.getByRole("link", { name: `127.0.0.1:${nodes[0].ports.public}` }).waitFor());
  await visit(local, "nodes");
  await button(cardOf(local, nodes[2]), "End maintenance").click();
  await submit(local);
  await see(card, "Alive");
  await eventually(async () => {
    const { state, map } = await rest("GET", "/cluster");
    assert.deepEqual([state, map.settled], ["ok", map.version]);
  });
});

test("a rebalance is followed and stopped", async (t) => {
  await createBucket("bulk");
  await Promise.all(Array.from({ length: 30 }, (_, i) => put("bulk", `${i}`, randomBytes(1 << 19).toString("hex"))));
  await rest("PATCH", "/config", { "rebalance.bandwidth": "8KiB" }); // it cannot finish during the test
  const page = await open(t, "nodes");
  const card = cardOf(page, nodes[2]);
  await button(card, "Decommission").click();
  const sizeIn = async (scope, pattern) => {
    await see(scope, pattern);
    return Number(pattern.exec(await scope.innerText())[1]);
  };
  const announcement = /About ([\d.]+) MiB will move/;
  await resized(page, "decommission", () => see(topDialog(page), announcement));
  const planned = await sizeIn(topDialog(page), announcement);
  await submit(page, {}, nodes[2].id);
  await see(region(page, "Rebalance"), "Running");
  const agrees = async () => {
    const total = await sizeIn(region(page, "Rebalance"), /of ([\d.]+) MiB to go · .* left/);
    assert.ok(Math.abs(total - planned) <= total / 5, `${planned} MiB were announced, and the job has ${total}`);
    assert.equal(await region(page, "Repair").count(), 0);
  };
  await resized(page, "rebalance", () => eventually(agrees)); // a busy target may be late with its sizes
  await region(page, "Rebalance").getByRole("progressbar").waitFor();
  await region(page, "Rebalance").getByRole("link", { name: "Details" }).click();
  await button(page, "Stop").click();
  await submit(page);
  await see(jobState(page), "Stopped");

  await rest("PATCH", "/config", { "rebalance.bandwidth": null });
  await goTo(page, "Nodes and disks");
  await button(card, "Cancel decommission").click();
  await submit(page);
  await eventually(async () => {
    const { state, map } = await rest("GET", "/cluster");
    assert.deepEqual([state, map.settled], ["ok", map.version]);
  });
});

test("the page follows the death of another node, and then of its own, also over HTTPS behind a load balancer", async (t) => {
  const page = await open(t, "overview");
  await eventually(async () => {
    const { health } = await rest("GET", "/cluster"); // earlier tests may have left a warning
    assert.equal(await region(page, "Data safety").getByRole("heading").innerText(), health.summary);
  });
  await see(region(page, "Data safety"), "1 node or 1 disk");
  await see(region(page, "Throughput"), /requests? per second/);
  const room = page.locator(".stat", { hasText: "Room for more" });
  await see(room, /^[1-9][\d.,]* [MGT]iB$/);
  await see(room, `in use, with the policy ${(await rest("GET", "/cluster")).space.room.policy}`);
  await see(page.locator(".stat", { hasText: "Stored data" }), /^[1-9][\d.,]* [KMG]iB$/);
  const { samples, missing } = await rest("GET", "/cluster/performance/history");
  assert.deepEqual(missing, []);
  assert.ok(
    samples.some((sample) => sample.received_bytes > 10_000 && sample.p99_seconds > 0),
    "the history lacks the uploads of the earlier tests",
  );

  await put("bulk", "before/a", "a");
  const balanced = await open(t, "objects/bulk?search=before", { origin: await startBalancer(t), ignoreHTTPSErrors: true });
  await button(balanced, "Rename before/").click();
  process.kill(nodes[2].pid, "SIGKILL");
  await see(region(page, "Data safety"), "A node is down");
  await see(page, "2 of 3");
  await see(room, "Unknown");
  const warning = region(page, "Warnings").locator(".notice", {
    hasText: `Node 127.0.0.1:${nodes[2].ports.public} is down`,
  });
  await see(warning, /\d+ buckets have less redundancy/);
  await see(warning, "Unless it returns, the repair of its data starts at");
  assert.equal(await region(page, "Warnings").locator(".notice", { hasText: "survives the loss of" }).count(), 1);
  await see(region(page, "Warnings"), "Next step: Start the node");
  assert.equal(await page.getByText("cables").count(), 0);
  await goTo(page, "Nodes and disks");
  await cardOf(page, nodes[2]).getByText("Down", { exact: true }).waitFor();

  await submit(balanced, { "New name": "after" });
  assert.deepEqual(
    (await keysOf("bulk")).filter((key) => key.includes("/")),
    ["after/a"],
  );

  await page.evaluate(() => (location.hash = "#/objects/bulk"));
  await see(page, "Upload files");
  await page
    .locator("input[type=file][multiple]")
    .setInputFiles({ name: "late.txt", mimeType: "text/plain", buffer: Buffer.from("late") });
  await see(region(page, "Uploads"), "1 of 1 file uploaded");
  assert.equal(await read("bulk", "late.txt"), "late");

  await goTo(page, "Overview");
  await region(page, "Data safety").waitFor();
  process.kill(nodes[0].pid, "SIGKILL");
  await see(page, /Connection to .* lost/);
  await see(page, "The current state is unknown");
  await page.getByRole("link", { name: `127.0.0.1:${nodes[1].ports.public}` }).waitFor();

  // The last node has no majority. Its console still says so after a reload, over HTTPS behind the load balancer.
  await see(balanced.getByRole("alert"), "cannot reach a majority");
  for (const size of [balanced.viewportSize(), phone.viewport]) {
    await balanced.setViewportSize(size);
    await visit(balanced, "overview");
    await see(balanced.getByRole("alert"), "cannot reach a majority");
    await see(region(balanced, "Data safety"), "The cluster serves nothing");
    await fits(balanced, "outage");
  }

  // Its map still calls the first node alive, but only a node that answers is offered. Behind the balancer that is itself.
  const offersOnlyTheLast = async (page) => {
    const links = page.locator("p", { hasText: "Sign in on another node" }).getByRole("link");
    await links.first().waitFor();
    assert.deepEqual(await links.allInnerTexts(), [`127.0.0.1:${nodes[1].ports.public}`]);
  };
  await resized(balanced, "other-nodes", () => offersOnlyTheLast(balanced));
  const newcomer = await newPage(t, { ignoreHTTPSErrors: true });
  await newcomer.goto(balanced.url());
  await trySignIn(newcomer);
  await resized(newcomer, "sign-in-outage", () => offersOnlyTheLast(newcomer));
  await visit(balanced, "nodes");
  await cardOf(balanced, nodes[1]).waitFor();
});
