import assert from "node:assert/strict";
import { test } from "node:test";
import { button, goTo, newPage, open, region, see, signIn, submit } from "./browser.js";
import { createBucket, endpoint, eventually, nodes, put, rest, root, s3 } from "./cluster.js";

test("a browser is led to the console, stays signed in, and neither sends nor stores the secret key", async (t) => {
  const page = await newPage(t);
  const requests = [];
  page.on("request", (request) => requests.push(request.url() + JSON.stringify(request.headers()) + request.postData()));
  await page.goto(endpoint);
  assert.equal(page.url(), `${endpoint}/_console/`);
  await page.getByLabel("Access key").fill(root.access);
  await page.getByLabel("Secret key").fill("wrong\n");
  const describe = (field) => [field.type, field.value, getComputedStyle(field).webkitTextSecurity];
  assert.deepEqual(await page.getByLabel("Secret key").evaluate(describe), ["textarea", "wrong", "disc"]); // not for password managers
  await button(page, "Sign in").click();
  await see(page, "The access key or the secret key is wrong.");
  await signIn(page);
  await see(region(page, "Throughput"), /requests? per second/);

  assert.ok(!requests.some((request) => request.includes(root.secret)));
  assert.ok(!JSON.stringify(await page.context().storageState()).includes(root.secret));

  await page.reload();
  await region(page, "Throughput").waitFor();
  const tab = await page.context().newPage();
  await tab.goto(`${endpoint}/_console/#/access`);
  await see(tab, "Full access");

  await button(page, "Sign out").click();
  await page.getByLabel("Access key").waitFor();
  await tab.getByLabel("Access key").waitFor();
  assert.deepEqual(await page.context().storageState({ indexedDB: true }), { cookies: [], origins: [] });
  assert.equal((await fetch(endpoint)).status, 403);
});

test("sign-in works with a wrong clock and another region", async (t) => {
  async function setRegion(name) {
    await rest("PATCH", "/config", { "s3.region": name });
    for (const { ports } of nodes) {
      const defaultRegion = () => s3("GET", "/?max-buckets=1", "", `http://127.0.0.1:${ports.public}`);
      await eventually(() => (name ? assert.rejects(defaultRegion) : defaultRegion()));
    }
  }
  t.after(() => setRegion(null));
  await setRegion("eu-north-7");
  const page = await newPage(t);
  await page.clock.setSystemTime(Date.now() + 3 * 3600_000);
  await page.goto(`${endpoint}/_console/#/access`);
  await signIn(page);
  await see(page, "Full access");
  await page.reload();
  await see(page, "Full access");
});

test("a user with one bucket or folder lands in it, is denied the rest, and is asked again when the key is revoked", async (t) => {
  await createBucket("team");
  await createBucket("private");
  await put("team", "plan.txt", "the plan");
  const Statement = { Effect: "Allow", Action: "s3:*", Resource: ["arn:aws:s3:::team", "arn:aws:s3:::team/*"] };
  await rest("PUT", "/policies/team", { Version: "2012-10-17", Statement });
  const user = await rest("POST", "/users", { name: "tina", policies: ["team"] });
  const page = await open(t, "", { key: { access: user.access_key, secret: user.secret_key } });
  await see(page, "plan.txt");
  assert.deepEqual(await page.getByRole("navigation", { name: "Pages" }).getByRole("link").allInnerTexts(), [
    "Buckets",
    "Objects",
    "Jobs",
    "My keys",
  ]);
  for (const route of ["objects/private", "access", "devices"]) {
    await page.goto(`${endpoint}/_console/#/${route}`);
    await page.getByRole("heading", { name: { access: "Access", devices: "Block devices" }[route] ?? "private" }).waitFor();
    await see(page, "You do not have access");
  }

  await rest("PATCH", `/keys/${user.access_key}`, { disabled: true });
  await page.goto(`${endpoint}/_console/#/objects/team`);
  await see(page, "Your session has ended");
  await rest("PATCH", `/keys/${user.access_key}`, { disabled: false });
  await submit(page, { "Secret key": user.secret_key });
  await see(page, "plan.txt");

  await put("team", "home/tina/notes.txt", "mine");
  const Condition = { StringLike: { "s3:prefix": "home/${aws:username}/*" } };
  await rest("PUT", "/policies/team", { Version: "2012-10-17", Statement: { ...Statement, Condition } });
  await goTo(page, "Objects");
  await see(page, "notes.txt");
  await page.getByRole("navigation", { name: "Folder" }).getByRole("link", { name: "team" }).click();
  await page.getByRole("link", { name: "Open your folder home/tina/" }).click();
  await see(page, "notes.txt");
});

test("the console works by keyboard, in the dark, and at phone width", async (t) => {
  const page = await open(t, "buckets", { colorScheme: "dark", viewport: { width: 360, height: 740 } });
  const focused = () => page.evaluate(() => document.activeElement.textContent);
  await page.waitForFunction(() => document.activeElement.tagName === "MAIN");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  assert.equal(await focused(), "Create a bucket");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor();
  await page.keyboard.type("typed");
  await submit(page);
  await region(page, "Lifecycle").waitFor();

  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const dark = await background();
  await page.emulateMedia({ colorScheme: "light" });
  await page.waitForFunction((old) => getComputedStyle(document.body).backgroundColor !== old, dark);

  for (const title of [
    "Overview",
    "Nodes and disks",
    "Buckets",
    "Objects",
    "Block devices",
    "Jobs",
    "Top",
    "Logs",
    "Access",
    "Settings",
  ]) {
    await button(page, "Menu").click();
    await goTo(page, title);
    await page.getByRole("heading", { name: title, level: 1 }).waitFor();
    await page.waitForFunction(() => !document.querySelector(".skeleton"));
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, title);
  }
});
