// AWS policy documents.

export const policyOf = (...statements: object[]) => ({ Version: "2012-10-17", Statement: statements });

export const allow = (actions: string[], ...resources: string[]) => ({
  Effect: "Allow",
  Action: actions.map((action) => "s3:" + action),
  Resource: resources.map((resource) => "arn:aws:s3:::" + resource),
});

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

function documentOf(text: string) {
  try {
    const document: unknown = text.trim() ? JSON.parse(text) : policyOf();
    return isObject(document) ? document : undefined;
  } catch {
    return undefined;
  }
}

/** Reports whether a template can be added without losing any of the text. */
export const isExtensible = (text: string) => !!documentOf(text);

/** Adds the statements of a template to those of a document. */
export function withTemplate(text: string, template: { Statement: object[] }): string {
  const document = documentOf(text)!;
  return JSON.stringify({ ...document, Statement: [document.Statement ?? [], template.Statement].flat() }, null, 2);
}

/** Returns the first mistake in the structure of a document. */
export function policyProblem(text: string, forBucket: boolean): string | undefined {
  if (!text.trim()) return "Enter a policy in JSON, or start from a template.";
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch (error) {
    return `This is not valid JSON. ${(error as Error).message}`;
  }
  const statements = isObject(document) ? [document.Statement ?? []].flat() : [];
  if (statements.length === 0) return "The policy needs at least one Statement.";
  for (const [i, statement] of statements.entries()) {
    const problem = statementProblem(statement, forBucket);
    if (problem) return `Statement ${i + 1} ${problem}.`;
  }
}

function statementProblem(statement: unknown, forBucket: boolean): string | undefined {
  if (!isObject(statement)) return "must be an object";
  const has = (name: string) => name in statement || "Not" + name in statement;
  if (statement.Effect !== "Allow" && statement.Effect !== "Deny") return "needs an Effect of Allow or Deny";
  if (!has("Action")) return "needs an Action";
  // MinIO's admin: and kms: statements have no resource.
  if (!has("Resource") && (forBucket || /"s3:/.test(JSON.stringify(statement.Action ?? "")))) return "needs a Resource";
  if (/"arn:aws:s3:::BUCKET["/]/.test(JSON.stringify(statement))) return "needs the name of a bucket in place of BUCKET";
  if (has("Principal") !== forBucket) return forBucket ? "needs a Principal" : "must not have a Principal";
}
