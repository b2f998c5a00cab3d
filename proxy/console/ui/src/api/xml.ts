interface TrustedTypes {
  createPolicy(name: string, rules: { createHTML(text: string): string }): { createHTML(text: string): string };
}

// The content policy requires this for DOMParser. Parsed documents are only read, and never put into the page.
const trusted = (window as { trustedTypes?: TrustedTypes }).trustedTypes?.createPolicy("xml", { createHTML: (text) => text });

export function parseXML(text: string): Element {
  if (!text.startsWith("<")) throw new Error("The reply is not XML.");
  const parsed = new DOMParser().parseFromString(trusted?.createHTML(text) ?? text, "application/xml");
  if (parsed.querySelector("parsererror")) throw new Error("The reply is not valid XML.");
  return parsed.documentElement;
}

export const textOf = (parent: Element, selector: string) => parent.querySelector(selector)?.textContent ?? "";

/** Writes an element with escaped text. */
export const leaf = (name: string, text: string | number | boolean) =>
  `<${name}>${String(text).replace(/[<>&"'\r\n\t]/g, (c) => `&#${c.charCodeAt(0)};`)}</${name}>`;

/** Writes an element around other elements. */
export const element = (name: string, ...children: string[]) => `<${name}>${children.join("")}</${name}>`;
