export interface Media {
  kind: "image" | "video" | "audio" | "pdf" | "text" | "other";
  type: string;
}

const byExtension = new Map<string, string>([
  ...["png", "jpeg", "gif", "webp", "avif", "bmp"].map((name) => [name, "image/" + name] as const),
  ...["mp4", "webm"].map((name) => [name, "video/" + name] as const),
  ...["ogg", "wav", "flac"].map((name) => [name, "audio/" + name] as const),
  ..."txt md log csv tsv json jsonl yaml yml toml ini conf xml html htm css js ts go py sh sql"
    .split(" ")
    .map((name) => [name, "text/plain"] as const),
  ["jpg", "image/jpeg"],
  ["svg", "image/svg+xml"],
  ["mp3", "audio/mpeg"],
  ["pdf", "application/pdf"],
]);

/** Decides how to preview an object, by its extension or else its stored type. HTML counts as text. */
export function mediaOf(key: string, storedType = ""): Media {
  const type = byExtension.get(/\.(\w+)$/.exec(key)?.[1]?.toLowerCase() ?? "") ?? storedType.split(";")[0]!.trim().toLowerCase();
  const family = /^(image|video|audio|text)\/[\w.+-]+$/.exec(type)?.[1] as Media["kind"] | undefined;
  if (family) return { kind: family, type };
  return { kind: type === "application/pdf" ? "pdf" : /[/+](json|xml|yaml|javascript)$/.test(type) ? "text" : "other", type };
}
