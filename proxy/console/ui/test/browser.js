// One headless Chromium for all tests, and the steps that they share.
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { chromium } from "playwright-core";
import { endpoint, patienceMs, root } from "./cluster.js";

/** The same node under a name that is not a secure context, like a server's address on a LAN. */
export const insecureEndpoint = endpoint.replace("127.0.0.1", "ais.test");

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--js-flags=--no-maglev --no-turbofan", // no page lives long enough to gain from optimized code
    "--no-proxy-server",
    "--host-resolver-rules=MAP ais.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
  ],
  timeout: patienceMs,
});
after(() => browser.close());

/** Opens a tab in a new profile. The test fails if the console throws, breaks its content policy or contacts another host. */
export async function newPage(t, options) {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 900 },
    deviceScaleFactor: process.env.AIS_SCREENSHOTS ? 1 : 0.25, // the layout is the same, and there are few pixels to draw
    reducedMotion: "reduce",
    ...options,
  });
  context.setDefaultTimeout(Number(process.env.AIS_STEP_MS ?? patienceMs));
  const page = await context.newPage();
  const problems = [];
  page.on("pageerror", (error) => problems.push(error.stack));
  page.on("console", (message) => /Content Security Policy|Trusted/.test(message.text()) && problems.push(message.text()));
  page.on(
    "request",
    (request) => /^https?:\/\/(127\.0\.0\.1|ais\.test):/.test(new URL(request.url()).origin) || problems.push(request.url()),
  );
  t.after(async () => {
    if (!t.passed) t.diagnostic((await page.evaluate(() => document.body.innerText).catch(String)).replace(/\s+/g, " "));
    await context.close();
    assert.deepEqual(problems, []);
  });
  return page;
}

export const phone = { viewport: { width: 390, height: 844 } };

/** Runs a test at the width of a desktop and of a phone. It gets the options for open, and a name for what it creates. */
export function atBothWidths(name, run) {
  test(`${name}, on a desktop`, (t) => run(t, {}, "desktop"));
  test(`${name}, on a phone`, (t) => run(t, phone, "phone"));
}

/** Checks a page at the width of a phone and then at its own, where a second run of the test would take long. */
export async function resized(page, name, check) {
  for (const size of [phone.viewport, page.viewportSize()]) {
    await page.setViewportSize(size);
    await check();
    await fits(page, name);
  }
}

const screenshots = process.env.AIS_SCREENSHOTS;

/** Fails if the page is wider than the window. With AIS_SCREENSHOTS, it also saves a picture in that directory. */
export async function fits(page, name) {
  if (screenshots) await page.screenshot({ path: join(screenshots, `${name}-${page.viewportSize().width}.png`) });
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is too wide`);
}

/** Goes to a route, and loads it afresh. */
export async function visit(page, route) {
  await page.evaluate((route) => history.pushState(null, "", `#/${route}`), route);
  await page.reload();
}

export async function signIn(page, key = root) {
  await page.getByLabel("Access key").fill(key.access);
  await page.getByLabel("Secret key").fill(key.secret);
  await page.keyboard.press("Enter");
  await page.getByRole("main").getByRole("heading", { name: "Sign in" }).waitFor({ state: "detached" });
}

/** Opens a route of the console and signs in. */
export async function open(t, route, { key, origin = endpoint, ...options } = {}) {
  const page = await newPage(t, options);
  await page.goto(`${origin}/_console/#/${route}`);
  await signIn(page, key);
  return page;
}

export const see = (scope, text) => scope.getByText(text).first().waitFor();
export const button = (scope, name) => scope.getByRole("button", { name, exact: true });
export const region = (scope, name) => scope.getByRole("region", { name, exact: true });
/** The state of the job on its page. The table below it has the state on each node, which can end earlier. */
export const jobState = (page) => region(page, "Progress").locator(".card-header");
export const topDialog = (page) => page.getByRole("dialog").last();

/** Opens a page from the menu, and waits until it has replaced the previous one. */
export async function goTo(page, title) {
  const link = page
    .getByRole("navigation", { name: "Pages", includeHidden: true })
    .getByRole("link", { name: title, includeHidden: true });
  await link.click();
  await link.and(page.locator("[aria-current]")).waitFor({ state: "attached" });
}

/** Fills in the fields of the top dialog by their labels. */
export async function fill(page, fields) {
  for (const [label, value] of Object.entries(fields)) {
    const field = topDialog(page).getByLabel(label, { exact: true });
    if (typeof value === "boolean") await field.setChecked(value);
    else if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
    else await field.fill(value);
  }
}

/** Submits the top dialog, which must stay open with a message. */
export async function refused(page, fields, message) {
  await fill(page, fields);
  await topDialog(page).locator("button[type=submit]").click();
  await see(topDialog(page).getByRole("alert"), message);
}

/** Submits the top dialog and waits until it has closed. With a name, it checks that the dialog insists on that name. */
export async function submit(page, fields = {}, name) {
  await fill(page, fields);
  const action = topDialog(page).locator("button[type=submit]");
  if (name) {
    await fill(page, { [`Type “${name}” to confirm`]: name + "x" });
    assert.ok(await action.isDisabled());
    await fill(page, { [`Type “${name}” to confirm`]: name });
  }
  await action.click({ trial: true }); // waits until it is enabled
  const dialog = await topDialog(page).elementHandle();
  const closed = dialog.waitForElementState("hidden").then(() => true);
  for (let done = false; !done;) {
    // On a busy machine the cluster may ask for a retry, which is up to the user.
    const refused = page.waitForResponse((response) => response.status() === 503 && response.request().method() !== "GET");
    const retry = refused
      .then(() => page.waitForTimeout(500))
      .then(
        () => false,
        () => closed,
      );
    await dialog.evaluate((element) => element.querySelector("form").requestSubmit());
    done = await Promise.race([closed, retry]);
  }
}
