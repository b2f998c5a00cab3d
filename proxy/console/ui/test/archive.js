import { createHash } from "node:crypto";
import { test } from "node:test";
import { button, open, see, submit } from "./browser.js";
import { createBucket, eventually, put, rest } from "./cluster.js";

test("an archived object is reported and restored", async (t) => {
  const content = "from the tape";
  const step = (query, body) => rest("PUT", `/archive/vault/cold.txt?redirect=false&${query}`, body);
  await createBucket("vault", { archive: "external" });
  await put("vault", "cold.txt", content);
  await step("step=request");
  await step(`step=copied&locator=tape&sha256=${createHash("sha256").update(content).digest("hex")}`);
  await step("step=release&locator=tape");

  const page = await open(t, "objects/vault");
  await eventually(async () => {
    // If a busy cluster does not report the state, the console tries the download.
    await button(page, "Download cold.txt").click();
    await page.getByText("“cold.txt” is archived.").waitFor({ timeout: 5000 });
  });
  await button(page, "cold.txt").click();
  await button(page, "Restore").click();
  await submit(page, { Days: "2" });
  await see(page, "This object is being restored");
  await step("step=stage", content);
  await see(page, content);
  await see(page, "Restored until");
});
