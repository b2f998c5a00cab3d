import { cors, type CorsRule } from "../../api/bucketconfig";
import { Choices, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { RuleCard } from "./RuleCard";

export const Cors = ({ bucket }: { bucket: string }) => (
  <RuleCard
    bucket={bucket}
    list={cors}
    title="CORS"
    about="Lets web pages of other origins send requests."
    noun="CORS rule"
    none="There are no rules. Browsers refuse requests from other origins."
    describe={(rule) => [rule.origins.join(", "), rule.methods.join(", ")]}
    Fields={Fields}
    read={read}
  />
);

const Fields = ({ rule }: { rule?: CorsRule }) => (
  <>
    <Field
      label="Origins"
      name="origins"
      required
      defaultValue={rule?.origins.join(", ")}
      placeholder="https://app.example.org"
      help="Separate several with commas. Each may contain one *."
    />
    <Choices
      label="Methods"
      name="methods"
      all={["GET", "HEAD", "PUT", "POST", "DELETE"]}
      chosen={rule?.methods ?? ["GET", "HEAD"]}
    />
    <Field label="Allowed request headers" name="headers" defaultValue={rule?.headers.join(", ") ?? "*"} />
    <Field label="Exposed reply headers" name="exposed" defaultValue={rule?.exposed.join(", ")} placeholder="ETag" />
    <Field label="Seconds that a browser may cache the answer" name="age" type="number" min={0} defaultValue={rule?.maxAge} />
  </>
);

/** A browser sends an origin in lower case and ASCII, and without the default port. A rule must match it exactly. */
function asBrowsersSend(origin: string): string {
  const plain = origin.toLowerCase().replace(/^(http:\/\/.*):80$|^(https:\/\/.*):443$/, "$1$2");
  return /^https?:[^*]*$/.test(plain) && URL.canParse(plain) ? new URL(plain).origin : plain;
}

function read(form: Values, old?: CorsRule): CorsRule {
  const list = (name: string) =>
    form
      .text(name)
      .split(/[\s,]+/)
      .filter(Boolean);
  const [origins, methods] = [list("origins"), form.all("methods")];
  if (origins.length === 0 || methods.length === 0) throw new Error("A rule needs at least one origin and one method.");
  const path = origins.find((origin) => /[^:/]\//.test(origin));
  if (path) throw new Error(`“${path}” would never match: an origin has no path and no final slash.`);
  const bare = origins.find((origin) => !origin.includes("://") && !origin.includes("*") && origin !== "null");
  if (bare) throw new Error(`“${bare}” would never match: write it with its scheme, as in https://${bare}.`);
  return {
    id: old?.id ?? "",
    origins: origins.map(asBrowsersSend),
    methods,
    headers: list("headers"),
    exposed: list("exposed"),
    maxAge: form.text("age"),
  };
}
