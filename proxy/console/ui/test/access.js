// Access ends with the folder that it was given to, and a form changes only what the user has changed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { atBothWidths, button, fits, open, resized, see, signIn, submit, topDialog, visit } from "./browser.js";
import { ais, createBucket, endpoint, put, rest, root } from "./cluster.js";

atBothWidths("a public folder is marked, and its name is closed when it goes", async (t, options, width) => {
  const name = `closing-${width}`;
  await createBucket(name);
  for (const folder of ["pub", "secret", "kept", "outer/inner", "tmp-1"]) await put(name, `${folder}/a.txt`, "a");
  for (const folder of ["pub", "kept", "outer/inner", "tmp-1"]) await ais(["bucket", "public", `${name}/${folder}/`]);
  const prefixes = async () => (await rest("GET", `/buckets/${name}/public`)).prefixes.map(({ prefix }) => prefix);
  const page = await open(t, `objects/${name}`, options);
  const link = (name) => page.getByRole("table", { name: "Objects" }).getByRole("link", { name, exact: true });
  for (const row of ["pub/ Public", "outer/ Partly public", "secret/"]) await link(row).waitFor();
  await fits(page, "public-folders");

  await button(page, "Rename pub/").click();
  await see(topDialog(page), "This also ends the public access to “pub/”");
  await fits(page, "public-rename");
  await submit(page, { "New name": "pub-old" });
  await button(page, "Rename secret/").click();
  await submit(page, { "New name": "pub" });
  await link("pub/").waitFor();
  assert.equal((await fetch(`${endpoint}/${name}/pub/a.txt`)).status, 403);

  await button(page, "Rename kept/").click();
  await topDialog(page).getByLabel("Keep the old name public").check();
  await submit(page, { "New name": "kept-old" });
  await page.getByLabel("Select outer/").check();
  await button(page, "Delete 1 selected").click();
  await see(topDialog(page), "“outer/inner/”");
  await submit(page, {}, "outer");
  assert.deepEqual(await prefixes(), ["kept/", "tmp-1/"]);
  await visit(page, `objects/${name}?search=tmp-`);
  await button(page, "Delete all matches").click();
  await submit(page, {}, name);
  assert.deepEqual(await prefixes(), ["kept/"]);
  await visit(page, `objects/${name}?prefix=kept/`);
  await see(page.getByRole("navigation", { name: "Folder" }), "Public");
  await rest("DELETE", `/buckets/${name}?force=true`);
});

test("saving a user or group changes only what was edited", async (t) => {
  const name = "long-role";
  const policies = ["readonly", "ais:operator", "ownbuckets"];
  const { policies: ofGroup } = await rest("PUT", `/groups/${name}`, { policies });
  await rest("POST", "/users", { name, policies });
  const before = await rest("GET", `/users/${name}`);
  const page = await open(t, "access");
  await button(page, `Edit ${name}`).click();
  const sent = page.waitForRequest((request) => request.method() === "PATCH");
  await submit(page, { Email: "long@example.org" });
  assert.deepEqual((await sent).postDataJSON(), { email: "long@example.org" });
  assert.deepEqual((await rest("GET", `/users/${name}`)).policies, before.policies);
  await button(page, `Edit ${name}`).click();
  await submit(page, { readonly: false });
  assert.deepEqual((await rest("GET", `/users/${name}`)).policies.toSorted(), ["ais:operator", "ownbuckets"]);

  await page.getByRole("link", { name: "Groups" }).click();
  await page.getByRole("table", { name: "Groups" }).waitFor();
  await button(page, `Edit ${name}`).click();
  await topDialog(page).getByLabel("Disabled").check();
  await submit(page);
  const group = (await rest("GET", "/groups")).groups.find((group) => group.name === name);
  assert.deepEqual([group.disabled, group.policies], [true, ofGroup]);
  await rest("DELETE", `/groups/${name}`);
  await rest("DELETE", `/users/${name}`);
});

test("a disabled group shows on its members, and locks an administrator out only after a confirmation", async (t) => {
  await rest("PUT", "/groups/admins", { policies: ["admin"] });
  const { access_key: access, secret_key: secret } = await rest("POST", "/users", { name: "gus", groups: ["admins"] });
  const own = await open(t, "access/keys", { key: { access, secret } });
  await button(own, `Rotate ${access}`).waitFor();
  assert.equal(await own.getByRole("button", { name: root.access }).count(), 0);
  await own.getByRole("link", { name: "Groups" }).click();
  await button(own, "Edit admins").click();
  await topDialog(own).getByLabel("Disabled").check();
  await resized(own, "own-group", () => see(topDialog(own), "this locks you out"));
  await submit(own, {}, "admins");

  await button(own, "Sign out").click();
  async function signInFails(reason) {
    await own.getByLabel("Access key", { exact: true }).fill(access);
    await own.getByLabel("Secret key").fill(secret);
    await button(own, "Sign in").click();
    await see(own.getByRole("alert"), reason);
  }
  await signInFails("one of your groups is disabled");

  await signIn(own);
  await visit(own, "access");
  await see(own.getByRole("row", { name: "gus" }), "Group disabled");
  await button(own, "gus").click();
  await resized(own, "member", () => see(topDialog(own), "The group admins is disabled"));
  await visit(own, "access/keys");
  await resized(own, "keys", () => own.getByRole("row", { name: new RegExp(`${access}.*never.*Group disabled`, "i") }).waitFor());

  await rest("PATCH", "/users/gus", { disabled: true });
  await button(own, "Sign out").click();
  await signInFails("it or its user is disabled");
  await rest("DELETE", "/users/gus");
  await rest("DELETE", "/groups/admins");
});

test("a setting is not saved after someone else's change", async (t) => {
  const name = "vacuum.garbage";
  const page = await open(t, `settings?search=${name}`);
  const row = page.getByRole("form", { name: `Setting ${name}` });
  const stored = async () => (await rest("GET", "/config")).settings.find((setting) => setting.name === name).value;
  await row.getByRole("textbox").fill("26%");
  await rest("PATCH", "/config", { [name]: "40%" });
  await button(row, "Save").click();
  await see(row.getByRole("alert"), "Someone else has changed this");
  assert.equal(await stored(), "40%");
  await see(row, /^Changed$/);
  assert.equal(await row.getByRole("textbox").inputValue(), "40%");
  await row.getByRole("textbox").fill("26%");
  await button(row, "Save").click();
  await see(page, `${name} was saved.`);
  assert.equal(await stored(), "26%");
  await rest("PATCH", "/config", { [name]: null });
});
