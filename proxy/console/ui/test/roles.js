import assert from "node:assert/strict";
import { test } from "node:test";
import { button, fits, goTo, open, region, see, submit } from "./browser.js";
import { nodes, rest } from "./cluster.js";

async function userWith(name, policy) {
  const user = await rest("POST", "/users", { name, policies: [policy] });
  return { access: user.access_key, secret: user.secret_key };
}

test("a monitor sees the cluster and changes nothing, and an operator manages nodes", async (t) => {
  const page = await open(t, "", { key: await userWith("mona", "monitor") });
  await see(region(page, "Throughput"), /requests? per second/);
  await goTo(page, "Logs");
  await page.getByRole("table").waitFor();
  await goTo(page, "Access");
  await see(page.getByRole("table"), "mona");
  assert.equal(
    await page
      .getByRole("main")
      .getByRole("button", { name: /^(Create|Edit|Disable|Remove) / })
      .count(),
    0,
  );
  await goTo(page, "Nodes and disks");
  await region(page, `Node ${nodes[0].id}`).waitFor();
  assert.equal(await page.getByRole("main").getByRole("button").count(), 0);

  await rest("PATCH", "/users/mona", { policies: ["operator"] });
  await goTo(page, "Jobs"); // the new role needs no reload
  await button(page, "Start a job").click();
  await page.getByRole("option", { name: "vacuum" }).waitFor({ state: "attached" });
  assert.equal(await page.getByRole("option", { name: "delete-prefix" }).count(), 0);
  await button(page, "Cancel").click();
  await goTo(page, "Nodes and disks");
  await button(region(page, `Node ${nodes[0].id}`), "Start maintenance").waitFor();
});

test("a user creates, rotates and removes keys of their own", async (t) => {
  const key = await userWith("kim", "readwrite");
  const keysOfKim = async () => (await rest("GET", "/keys?user=kim")).keys;
  const page = await open(t, "keys", { key });
  async function takeNewKey() {
    const access = await page.getByLabel("Access key", { exact: true }).inputValue();
    await button(page, "Done").click();
    return (await keysOfKim()).find(({ access_key }) => access_key === access);
  }

  await button(page, "Create a key").click();
  await page.getByLabel("Limit it with a policy").check();
  await button(page, "Read only").click();
  await submit(page, { "Days until it expires": "30", "Secret key": key.secret });
  const first = await takeNewKey();
  assert.equal(Math.round((Date.parse(first.expires) - Date.now()) / 86_400_000), 30);
  assert.match(JSON.stringify(first.policy), /s3:GetObject/);

  await button(page, `Rotate ${first.access_key}`).click();
  await submit(page, { "The old key stops working": "At once", "Secret key": key.secret });
  const second = await takeNewKey();
  assert.deepEqual(second.policy, first.policy);

  await button(page, `Disable ${key.access}`).click();
  await page.getByLabel("Keys that were created with it").waitFor();
  await button(page, "Cancel").click();

  await button(page, `Rotate ${key.access}`).click();
  await submit(page, { "Keys that were created with it": "true", "Secret key": key.secret });
  await fits(page, "rotated");
  const third = await takeNewKey();
  assert.deepEqual((await keysOfKim()).map(({ access_key }) => access_key).sort(), [key.access, third.access_key].sort());

  await button(page, `Remove ${third.access_key}`).click();
  await submit(page, {}, third.access_key);
  assert.deepEqual(
    (await keysOfKim()).map(({ access_key }) => access_key),
    [key.access],
  );
});
