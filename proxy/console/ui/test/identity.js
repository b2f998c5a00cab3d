// Sign-in through oidc-provider, which runs in this process, and through the slapd that TestConsole has started.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import Provider from "oidc-provider";
import { button, goTo, insecureEndpoint, newPage, region, see, signIn, submit } from "./browser.js";
import { ais, createBucket, dir, endpoint, rest } from "./cluster.js";

const secret = "the client secret: 100% +";

/** Starts a provider that signs in whoever is named. Only alice is in the group staff, which only userinfo tells. */
async function startProvider() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `http://127.0.0.1:${server.address().port}`;
  const page = (ctx, html) => void (ctx.body = `<!doctype html>${html}`); // the built-in pages load a font from another host
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: "ais",
        client_secret: secret,
        grant_types: ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"],
        redirect_uris: [endpoint, insecureEndpoint].map((origin) => `${origin}/_console/`),
      },
    ],
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
    cookies: { keys: ["test"] },
    pkce: { required: () => true },
    claims: { openid: ["sub"], profile: ["preferred_username", "groups"], email: ["email"] },
    findAccount: (_, id) => ({
      accountId: id,
      claims: () => ({ sub: id, preferred_username: id.slice(3), groups: id === "id-alice" ? ["staff"] : [] }),
    }),
    renderError: (ctx, error) => page(ctx, JSON.stringify(error)),
    features: {
      devInteractions: { enabled: false },
      deviceFlow: {
        enabled: true,
        userCodeInputSource: page,
        userCodeConfirmSource: (ctx, form) => page(ctx, `${form}<button form="op.deviceConfirmForm">Confirm</button>`),
        successSource: (ctx) => page(ctx, "Approved"),
      },
    },
  });
  const serve = provider.callback();
  server.on("request", async (request, response) => {
    const url = new URL(request.url, issuer);
    const name = url.searchParams.get("name");
    if (!url.pathname.startsWith("/interaction/")) return serve(request, response);
    if (!name) return response.setHeader("content-type", "text/html").end('<form><input name="name" aria-label="Name"></form>');
    const grant = new provider.Grant({ accountId: `id-${name}`, clientId: "ais" });
    grant.addOIDCScope("openid profile email");
    const result = { login: { accountId: `id-${name}` }, consent: { grantId: await grant.save() } };
    await provider.interactionFinished(request, response, name === "cancel" ? { error: "access_denied" } : result);
  });
  return { issuer, stop: () => server.close().closeAllConnections() };
}

async function enterName(page, name) {
  await page.getByLabel("Name", { exact: true }).fill(name);
  await page.keyboard.press("Enter");
}

test("OpenID Connect", async (t) => {
  const { issuer, stop } = await startProvider();
  t.after(stop);
  await createBucket("for-staff");
  const rules = [{ match: { groups: "staff" }, policies: ["readonly"] }];
  await rest("POST", "/identity", { name: "corp", kind: "oidc", url: issuer, client_id: "ais", secret, rules });
  t.after(() => rest("DELETE", "/identity/corp").then(() => rest("DELETE", "/buckets/for-staff")));

  async function begin(t, origin = endpoint) {
    const page = await newPage(t);
    await page.goto(`${origin}/_console/#/buckets`);
    await button(page, "Sign in with corp").click();
    return page;
  }

  await t.test("a person returns from another site to the page that they asked for, and stays signed in", async (t) => {
    const page = await begin(t, insecureEndpoint);
    await enterName(page, "alice");
    await see(page, "for-staff");
    await see(page, "alice");
    assert.equal(page.url(), `${insecureEndpoint}/_console/#/buckets`);
    await page.reload();
    await see(page, "for-staff");
    await ais(["identity", "revoke", "corp:id-alice"]);
    await see(page, "Your session has ended");
  });

  await t.test("an unmapped person, a refusal and a foreign code give no session", async (t) => {
    const page = await begin(t);
    await enterName(page, "cancel");
    await see(page, "refused the sign-in: access_denied");
    await button(page, "Sign in with corp").click();
    await enterName(page, "bob");
    await see(page, "id-bob has no access to this cluster");
    await page.goto(`${endpoint}/_console/?code=c&state=s`);
    await see(page, "did not start in this tab");
  });

  await t.test("a stored page is not in the origin to which the provider sends codes", async (t) => {
    const stored = await newPage(t);
    await stored.goto(`${endpoint}/public/page.html`); // from isolation.js
    assert.deepEqual(await stored.evaluate(() => [window.ran, window.origin]), [true, "null"]);
  });

  await t.test("ais login waits for the approval in a browser", async (t) => {
    const options = { env: { XDG_CONFIG_HOME: join(dir, "alice") }, signal: t.signal };
    const run = (...args) => promisify(execFile)(process.env.AIS_BIN, args, options);
    const login = run("login", "--endpoint", endpoint);
    login.catch(() => {}); // it is awaited below, unless the browser fails first
    const [url] = /http\S+/.exec(await once(login.child.stderr, "data"));
    const page = await newPage(t);
    await page.goto(url);
    await button(page, "Confirm").click();
    await enterName(page, "alice");
    await see(page, "Approved");
    assert.match((await login).stdout, /signed in as alice \(corp:id-alice\)/);
    assert.match((await run("bucket", "ls")).stdout, /for-staff/);
    await assert.rejects(run("bucket", "create", "not-allowed"), /access denied/i);
  });

  await t.test("access keys work while the provider is down", async (t) => {
    const page = await newPage(t);
    await page.goto(`${endpoint}/_console/#/buckets`);
    stop();
    const body = JSON.stringify({ provider: "corp", device_code: "d" });
    assert.match(await (await fetch(`${endpoint}/v1/login`, { method: "POST", body })).text(), /is not available/);
    await signIn(page);
    await see(page, "for-staff");
  });
});

test("a person signs in with the password of an LDAP directory", async (t) => {
  const { args, password } = JSON.parse(process.env.AIS_SLAPD);
  await ais(["identity", "add", "ldap", "staff", ...args, "--map", "groups=analysts -> policy:monitor"], password);
  t.after(() => ais(["identity", "rm", "staff"]));
  const page = await newPage(t);
  await page.goto(`${endpoint}/_console/#/buckets`);
  await page.getByLabel("User name").fill("alice");
  await page.getByLabel("Password").fill("wrong");
  await button(page, "Sign in with staff").click();
  await see(page, "The user name or the password is wrong.");
  await page.getByLabel("Password").fill("alice-password");
  await button(page, "Sign in with staff").click();
  await see(page.getByTitle("staff:alice"), "alice Example");
  await page.goto(`${endpoint}/_console/#/logs/audit`);
  await see(page.getByRole("row").filter({ hasText: "staff:alice" }), "alice Example");

  await page.goto(`${endpoint}/_console/#/access/providers`);
  await region(page, "staff")
    .getByRole("row", { name: /groups=analysts .*monitor/ })
    .waitFor();
  await region(page, "staff")
    .getByRole("row", { name: /staff:alice Signed in/ })
    .waitFor();

  await goTo(page, "My keys");
  await button(page, "Create a key").click();
  await submit(page);
  await button(page, "Done").click();
  await button(page, "Show credentials").click();
  const script = `${await page.getByLabel("Shell command").inputValue()}
    curl -fsS --retry 60 --noproxy '*' --aws-sigv4 "aws:amz:$AWS_DEFAULT_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \\
      -H "x-amz-security-token: $AWS_SESSION_TOKEN" "$AWS_ENDPOINT_URL/v1/whoami"`;
  assert.equal(JSON.parse((await promisify(execFile)("sh", ["-c", script])).stdout).user, "staff:alice");
});
