import assert from "node:assert/strict";
import { test } from "node:test";
import { button, fill, fits, goTo, open, refused, region, see, submit, topDialog } from "./browser.js";
import { eventually, rest } from "./cluster.js";

test("a block device is created, resized, snapshotted, cloned and removed", async (t) => {
  const page = await open(t, "devices");
  const initiators = ["iqn.2026-01.com.example:a", "iqn.2026-01.com.example:b"];
  const stored = async (name) => {
    const device = await rest("GET", `/devices/${name}`);
    return [device.size, device.chunk_size, device.initiators, device.chap_user];
  };
  await see(page, /^A device takes space only where it is written\.\s*$/); // and no advice to turn iSCSI on
  await button(page, "Create a device").click();
  await fill(page, { Name: "vm1", Size: "large", "Chunk size": "65536", "Allowed initiators": initiators.join(", ") });
  await button(page, "Create").click();
  await see(topDialog(page), "is not a size");
  await submit(page, { Size: "1 MiB", "CHAP user": "host", "CHAP secret": "0123456789abcdef" });
  const url = await region(page, "Connection").getByLabel("URL").inputValue();
  assert.match(url, /^iscsi:\/\/127\.0\.0\.1:\d+\/iqn\..*:vm1:\w+\/0$/);

  await button(page, "Resize").click();
  await submit(page, { Size: "2 MiB" });
  await button(page, "Take a snapshot").click();
  await submit(page, { Name: "base" });
  await button(page, "Clone base").click();
  await submit(page, { Name: "vm2" });
  await page.goBack(); // the secret stays
  await page.getByRole("heading", { name: "Block devices" }).waitFor();
  assert.equal((await topDialog(page).getByLabel("CHAP secret", { exact: true }).inputValue()).length, 16);
  await fits(page, "chap");
  await button(page, "Done").click();
  await page.getByRole("heading", { name: "vm2", exact: true }).waitFor();
  await see(region(page, "Connection"), "Ready");
  assert.deepEqual(await stored("vm1"), [2 << 20, 65536, initiators, "host"]);
  assert.deepEqual(await stored("vm2"), [2 << 20, 65536, initiators, "vm2"]);

  // A job names the device's hidden bucket, which has no page of its own.
  const job = (await rest("GET", "/xactions")).xactions.find(({ bucket }) => bucket === "block:vm2");
  await page.evaluate((id) => (location.hash = `#/jobs/${id}`), job.id);
  await region(page, "Details").getByRole("link", { name: "vm2", exact: true }).click();
  await button(page, "Remove device").click();
  await submit(page, {}, "vm2");

  // Only the loss of data takes a device offline, so the reply is made up.
  const offline = { ...(await rest("GET", "/devices/vm1")), state: "offline", offline: "a disk was forgotten" };
  await page.route("**/v1/devices", (route) => route.fulfill({ json: { devices: [offline] } }));
  await page.route("**/v1/devices/vm1", (route) => route.fulfill({ json: offline }));
  const [severity, summary, text] = ["critical", "A block device is offline", "device vm1 is offline: a disk was forgotten"];
  const notes = [{ code: "device-offline", severity, title: summary, subject: "device vm1", text }];
  const status = { ...(await rest("GET", "/cluster")), notes: [text], health: { severity, summary, notes } };
  await page.route("**/v1/cluster", (route) => route.fulfill({ json: status }));
  await goTo(page, "Overview");
  await see(region(page, "Data safety"), summary);
  await region(page, "Warnings").getByRole("link", { name: "Open devices" }).click();
  await page.getByRole("link", { name: "vm1", exact: true }).click();
  await see(page.getByRole("alert"), "ais block accept-loss vm1");
  await page.unrouteAll({ behavior: "ignoreErrors" });

  await button(page, "Remove device").click();
  await refused(page, { "Type “vm1” to confirm": "vm1" }, "remove them first, or choose “Force it”");
  await fits(page, "flag");
  await button(topDialog(page), "Cancel").click();
  await button(page, "Remove base").click();
  await submit(page, {}, "base");
  await button(page, "Remove device").click();
  await submit(page, {}, "vm1");
  await button(page, "Create a device").first().click();
  await fill(page, { Name: "vm3", Size: "1 MiB", "Open, without CHAP": true });
  await fits(page, "device");
  await submit(page);
  await see(region(page, "Connection"), "the device is open");
  await rest("DELETE", "/devices/vm3");
  await goTo(page, "Block devices");
  await eventually(async () => assert.deepEqual((await rest("GET", "/devices")).devices, []));
  await see(page, "No devices yet");
});
