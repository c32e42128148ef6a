// Bundles the page into the one file that agent/api/http/ui_bundle.hpp describes. Usage: bundle OUTPUT
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";

const FIRST_LOAD_BYTES_MAX = 80_000;
const TOTAL_BYTES_MAX = 400_000;

function licencesOf(inputs: string[]): string {
  const folders = new Set(inputs.flatMap((path) => path.match(/^node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
  const texts = [...folders].sort().map((folder) => {
    const file = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    if (!file) throw new Error(`${folder} has no licence file`);
    return `${relative("node_modules", folder)}\n\n${readFileSync(`${folder}/${file}`, "utf8")}`;
  });
  return texts.join("\n\n");
}

const output = process.argv[2];
if (!output) throw new Error("usage: bundle OUTPUT");

const { outputFiles, metafile } = await build({
  entryPoints: ["src/main.tsx", "src/style/style.css"],
  outdir: "assets",
  entryNames: "[name]-[hash]",
  bundle: true,
  splitting: true,
  minify: true,
  format: "esm",
  target: ["chrome111", "firefox115", "safari16.4"],
  legalComments: "none",
  metafile: true,
  write: false,
});

// Returns an entry point's output, followed by the chunks that it needs in order to start.
function outputsOf(entry: string): string[] {
  return Object.entries(metafile.outputs)
    .filter(([, one]) => one.entryPoint === entry)
    .flatMap(([name, one]) => [name, ...one.imports.filter((i) => i.kind === "import-statement").map((i) => i.path)]);
}

const scripts = outputsOf("src/main.tsx");
const styles = outputsOf("src/style/style.css");
const licences = licencesOf(Object.keys(metafile.inputs));
const licenceFile = `assets/licences-${createHash("sha256").update(licences).digest("hex").slice(0, 8)}.txt`;
const links = [
  ...styles.map((name) => `<link rel="stylesheet" href="${name}">`),
  ...scripts.map((name) => `<script type="module" src="${name}"></script>`),
  `<link rel="license" href="${licenceFile}">`,
];
const files = [
  { name: "index.html", text: readFileSync("src/index.html", "utf8").replace("<!-- assets -->", links.join("\n")) },
  { name: licenceFile, text: licences },
  ...outputFiles.map((file) => ({ name: relative(".", file.path), text: file.text })),
].map(({ name, text }) => ({ name, size: Buffer.byteLength(text), gzip: gzipSync(text, { level: 9 }) }));

const bytesOf = (some: typeof files) => some.reduce((sum, file) => sum + file.gzip.length, 0);
const firstLoad = bytesOf(files.filter(({ name }) => ["index.html", ...scripts, ...styles].includes(name)));
console.log(`The web UI's first load has ${firstLoad} bytes compressed, and all files have ${bytesOf(files)}`);
if (firstLoad > FIRST_LOAD_BYTES_MAX || bytesOf(files) > TOTAL_BYTES_MAX) {
  throw new Error(`the limits are ${FIRST_LOAD_BYTES_MAX} and ${TOTAL_BYTES_MAX} bytes`);
}
writeFileSync(
  output,
  Buffer.concat(files.flatMap(({ name, size, gzip }) => [Buffer.from(`${name} ${size} ${gzip.length}\n`), gzip])),
);
