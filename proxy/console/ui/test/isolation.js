// Stored pages try to reach a login. docs/internals/console.md explains each defence.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { button, insecureEndpoint, newPage, open, see, signIn, topDialog } from "./browser.js";
import { createBucket, endpoint, eventually, put, rest, s3 } from "./cluster.js";

const script = `<script>window.ran = true; window.run = (code) => eval(code);</script>`;
const pages = {
  "page.html": ["text/html", `<!doctype html><title>stored</title>${script}`],
  "image.svg": ["image/svg+xml", `<svg xmlns="http://www.w3.org/2000/svg" width="40" height="40">${script}</svg>`],
};
const markup = `<img src=x onerror="window.ran=true">`;

test("store pages that anyone can open", async () => {
  await createBucket("public");
  const Statement = { Effect: "Allow", Principal: "*", Action: "s3:GetObject", Resource: "arn:aws:s3:::public/*" };
  await s3("PUT", "/public?policy=", JSON.stringify({ Version: "2012-10-17", Statement }));
  for (const [key, [type, body]] of Object.entries(pages)) await put("public", key, body, { "content-type": type });
  await put("public", "worker.js", "onfetch = (event) => event.respondWith(new Response('taken'))", {
    "content-type": "text/javascript",
  });
  await put("public", markup, "text", { "x-ais-meta-note": markup });
});

/** Runs a function as the stored page's own script, and returns its result or "blocked". */
const attempt = (stored, action) =>
  stored.evaluate(
    (code) =>
      Promise.resolve()
        .then(() => window.run(code))
        .catch(() => "blocked"),
    `(${action})()`,
  );

/** Opens the console's path on another port of its host, and returns the headers that arrive there. */
async function headersAtAnotherPort(t, page, origin) {
  const server = createServer((_, response) => response.end("other")).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const arrival = once(server, "request");
  await page.goto(`http://${new URL(origin).hostname}:${server.address().port}/_console/`);
  const [request] = await arrival;
  return request.headers;
}

for (const [origin, sandbox, where] of [
  [endpoint, true, "in a secure context"],
  [insecureEndpoint, true, "over plain HTTP"],
  [endpoint, false, "in a secure context without the sandbox"],
]) {
  for (const key of Object.keys(pages)) {
    test(`${key} cannot reach a login ${where}`, async (t) => {
      if (!sandbox) {
        await rest("PATCH", "/config", { "console.sandbox": false });
        t.after(() => rest("PATCH", "/config", { "console.sandbox": null }));
      }
      const stored = await (await newPage(t)).context().newPage();
      await stored.goto(`${origin}/public/${key}`);
      assert.equal(await attempt(stored, () => isSecureContext), origin === endpoint);
      assert.equal(await attempt(stored, () => window.origin), sandbox ? "null" : origin);

      const popup = stored.context().waitForEvent("page");
      await attempt(stored, () => void (window.victim = window.open("/_console/#/access")));
      const page = await popup;
      await signIn(page);
      await see(page, "Full access");
      const [, loginKey] = /name="key" content="(\w{64})"/.exec(await (await page.reload()).text());
      await see(page, "Full access");

      const handle = await attempt(stored, () => window.victim.document.documentElement.textContent);
      assert.doesNotMatch(handle, /Full access/);
      assert.notEqual(await attempt(stored, async () => (await fetch("/v1/users", { credentials: "include" })).status), 200);
      assert.notEqual(
        await attempt(stored, async () => (await fetch("/v1/users", { cache: "only-if-cached", mode: "same-origin" })).status),
        200,
      );
      for (const read of [
        () => document.cookie + Object.values(localStorage) + Object.values(sessionStorage),
        async () => (await fetch("/_console/", { cache: "only-if-cached", mode: "same-origin" })).text(),
        async () => (await fetch("/_console/", { credentials: "include", headers: { accept: "text/html" } })).text(),
        async () => {
          const link = document.createElementNS("http://www.w3.org/1999/xhtml", "link");
          await new Promise((done) => {
            Object.assign(link, { rel: "prefetch", as: "document", href: "/_console/?early", onload: done, onerror: done });
            document.documentElement.append(link);
          });
          return (await fetch(link.href, { cache: "force-cache" })).text();
        },
        () => (history.replaceState(null, "", "/_console/"), document.cookie),
      ]) {
        const text = await attempt(stored, read);
        assert.ok(!text.includes(loginKey) && !text.includes('"secretKey":"'), String(read));
      }

      const framed = async () => {
        const frame = Object.assign(document.createElementNS("http://www.w3.org/1999/xhtml", "iframe"), { src: "/_console/" });
        await new Promise((resolve) => Object.assign(document.documentElement.appendChild(frame), { onload: resolve }));
        return frame.contentWindow.document.title;
      };
      assert.equal(await attempt(stored, framed), "blocked");

      for (const scope of ["/", "/_console/", "/public/"]) {
        assert.equal(
          await attempt(stored, `() => navigator.serviceWorker.register("/public/worker.js", { scope: "${scope}" })`),
          "blocked",
        );
      }

      const kept = await attempt(stored, () => (localStorage.setItem("own", "kept"), localStorage.getItem("own")));
      assert.equal(kept, sandbox ? "blocked" : "kept");

      const { cookie, authorization } = await headersAtAnotherPort(t, stored, origin);
      assert.deepEqual([cookie, authorization], [undefined, undefined]);
    });
  }
}

test("names, metadata and previews stay text, and the console cannot load a stored script", async (t) => {
  const page = await open(t, "objects/public");
  await button(page, markup).click();
  await see(topDialog(page), "Metadata: note");
  assert.equal(await topDialog(page).getByText(markup, { exact: true }).count(), 3);
  await page.keyboard.press("Escape");
  await button(page, "page.html").click();
  assert.equal(await page.getByLabel("Preview").textContent(), pages["page.html"][1]);
  await page.keyboard.press("Escape");
  await button(page, "image.svg").click();
  await eventually(async () => assert.equal(await page.getByAltText("Preview").evaluate((image) => image.naturalWidth), 40));
  assert.equal(await page.evaluate(() => window.ran), undefined);

  const other = await page.context().newPage(); // its violation is expected
  await other.goto(`${endpoint}/_console/`);
  await assert.rejects(other.addScriptTag({ url: "/public/worker.js" }));
});
