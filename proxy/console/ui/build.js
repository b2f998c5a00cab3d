// Builds src into the directory that the Go package embeds, or into the directory that is given.
import { cp, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { build } from "esbuild";

const out = process.argv[2] ?? "../dist";
const font = "@fontsource-variable/inter";

await rm(out, { recursive: true, force: true });
await mkdir(out, { recursive: true });
await build({
  entryPoints: { console: "src/main.tsx" },
  outdir: out,
  bundle: true,
  minify: true,
  lineLimit: 500,
  target: "es2022",
  external: ["*.woff2"],
  legalComments: "none",
  banner: { js: "/* Licences of the bundled libraries: /_console/licenses.txt */" },
});
// The server puts the script inside the page, where this text would change how the page is parsed.
if ((await readFile(join(out, "console.js"), "utf8")).includes("<!--")) throw new Error("console.js contains <!--");

await cp("src/index.html", join(out, "index.html"));
await cp("src/icon.svg", join(out, "icon.svg"));
await cp(`node_modules/${font}/files/inter-latin-wght-normal.woff2`, join(out, "inter.woff2"));
await writeFile(join(out, "licenses.txt"), await licenses());

async function licenses() {
  const { packages } = JSON.parse(await readFile("package-lock.json", "utf8"));
  let text = "The ais console includes the following software.\n";
  for (const [path, { dev, version }] of Object.entries(packages)) {
    if (path === "" || dev) continue;
    const file = (await readdir(path)).find((name) => /^licen[cs]e/i.test(name));
    if (!file) throw new Error(`${path} has no licence file`);
    const licence = (await readFile(join(path, file), "utf8")).replaceAll("\r", "").trim();
    text += `\n==== ${path.replace("node_modules/", "")} ${version} ====\n\n${licence}\n`;
  }
  return text;
}
